using Xunit.Abstractions;

namespace Akka.Zab.Nemesis.SeedNodes;

/// <summary>Applications and their seed nodes under seeded faults. The tests share the time of a long run.</summary>
[Trait("Tier", "System")]
public sealed class SeedNodeTests(ITestOutputHelper output)
{
    // A server leads the cluster. The sample gets lease-majority, because SampleApplicationTests uses keep-majority.
    private const int Seed = 1;

    [NemesisFact]
    public Task The_servers_never_take_the_application_down() =>
        NemesisTests.RunAsync(output, SampleRound.Mode, Seed, share: 2);

    [NemesisFact]
    public Task Singletons_and_shards_fail_over_without_an_overlap() =>
        NemesisTests.RunAsync(output, FailoverRound.Mode, Seed, share: 2);
}
