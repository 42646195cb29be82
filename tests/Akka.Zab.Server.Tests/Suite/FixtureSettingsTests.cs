using System.IO.Enumeration;
using Akka.Configuration;
using Akka.Zab.Sample.Demo;
using Akka.Zab.Server.Tests.ClusterMembership;

namespace Akka.Zab.Server.Tests.Suite;

/// <summary>Fixtures run what we ship. They may scale times; every other difference needs a reason here.</summary>
[Trait("Tier", "System")]
public sealed class FixtureSettingsTests : IDisposable
{
    private const string Member = """akka.zab.members = [{ id = 1, address = "akka.tcp://zab@127.0.0.1:4051" }]""";

    private static readonly Difference[] _allowed =
    [
        new("*", "*.server-id *.members *.seed-nodes *.host *.hostname *.port *.data-dir",
            "Each server has its own addresses and folder."),
        new("*", "akka.log* akka.stdout-log*", "Tests print less."),
        new("*", "*.init-limit *.sync-limit", "These are times, in ticks."),
        new("OneServer InMemoryEnsemble", "akka.scheduler.implementation akka.coordinated-shutdown.run-by-*",
            "The TestKit uses the program's scheduler, and stops servers as a crash does."),
        new("LocalEnsemble", "akka.actor.provider akka.extensions *.maximum-frame-size",
            "An application sets these to embed a member."),
        new("OneServer InProcessServer", "*.sasl.users *.secret", "Tests need credentials."),
        new("InProcessServer", "akka.extensions", "An extension records the server's events."),
        new("ProbeSettings", "*.memory.available", "Sizes must not depend on the machine."),
        new("NemesisSettings", "*.history-on-disk *.extended-types *.snapshot.every-transactions",
            "The checks read the whole log, and a short round has znodes with a time to live, and snapshots."),
    ];

    private readonly FolderOfFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Fact]
    public async Task Fixtures_differ_from_the_shipped_settings_only_as_listed()
    {
        var found = await FixturesAsync()
            .SelectMany(fixture => SettingsComparison.Differences(fixture.Shipped, fixture.Actual)
                .Select(key => (fixture.Name, Key: key)))
            .Distinct().ToListAsync();

        var unlisted = found.Where(each => !_allowed.Any(allowed => allowed.Covers(each.Name, each.Key))).ToList();
        Assert.True(unlisted.Count == 0, $"These differences have no reason:\n{string.Join('\n', unlisted)}");
        Assert.All(_allowed, allowed => Assert.Contains(found, each => allowed.Covers(each.Name, each.Key)));
    }

    [Theory]
    [InlineData("akka.zab { tick-time = 100ms, failover-after = 5s }")]
    [InlineData("akka.zab.sync-limit = 10", "akka.zab.sync-limit", "PeerSettings.Failover")]
    [InlineData("akka.zab.digest-interval = off", "akka.zab.digest-interval", "PeerSettings.DigestInterval")]
    [InlineData(
        "akka.zab.single-server-wait = 0s", "akka.zab.single-server-wait", "PeerSettings.IsSingleServerWaitAuto")]
    [InlineData("akka.cluster.split-brain-resolver.down-all-when-unstable = off",
        "akka.cluster.split-brain-resolver.down-all-when-unstable")]
    public void The_comparison_finds_what_is_switched_off(string settings, params string[] expected) =>
        Assert.Equal(expected, SettingsComparison.Differences(OfProgram(Member), OfProgram($"{Member}\n{settings}")));

    private async IAsyncEnumerable<(string Name, Config Shipped, Config Actual)> FixturesAsync()
    {
        var library = ZabSettings.Reference;
        yield return (nameof(ProbeSettings), library, ProbeSettings.Config);
        using (var local = new LocalEnsemble { HasClientPorts = true })
            yield return (nameof(LocalEnsemble), library, local.ConfigOf(1));
        await using (var one = await OneServer.StartAsync(OneServer.User))
            yield return (nameof(OneServer), library, GivenTo(one.System));
        await using (var inMemory = await InMemoryEnsemble.StartAsync(3))
            yield return (nameof(InMemoryEnsemble), library, GivenTo(inMemory.SystemOf(1)));
        yield return (nameof(AdminServer), library, AdminServer.ConfigOf(1, _files.Folder));

        var program = OfProgram(Member);
        yield return (nameof(FixtureSettings), program, OfProgram($"{Member}\n{FixtureSettings.Member}"));
        await using (var server = await InProcessServer.StartAsync(1, FreePorts.Of(1)))
            yield return (nameof(InProcessServer), program, server.Plan.Config);
        await using (var processes = new ServerProcesses())
            yield return (nameof(ServerProcesses), program, OfProgram(processes.Hocon(1)));
        yield return (nameof(DevSmokeTests), program, OfProgram(Member, DevSmokeTests.Settings));
        yield return (nameof(DemoSettings), program, OfProgram($"{Member}\n{DemoSettings.Cluster}"));
        foreach (var cluster in (string[])[ApplicationMajorityTests.Fast, ServerOutageTests.Fast])
            yield return (nameof(ClusterMembership), program, OfProgram($"{Member}\n{cluster}"));
        string[] timers = ["", NemesisSettings.ShortTimers, NemesisSettings.LongTimeouts, NemesisSettings.ShortCluster];
        foreach (var times in timers)
            yield return (nameof(NemesisSettings), program, OfProgram($"{Member}\n{NemesisSettings.Round}\n{times}"));
    }

    private Config OfProgram(string file, params string[] sets) =>
        FolderOfFiles.Read(_files.Write("zab.conf", file), sets).Config;

    private static Config GivenTo(Actor.ActorSystem system) =>
        system.Settings.Setup.Get<Actor.BootstrapSetup>().Value.Config.Value;

    /// <summary>Fixtures and keys are patterns, separated by spaces.</summary>
    private sealed record Difference(string Fixtures, string Keys, string Reason)
    {
        public bool Covers(string fixture, string key) => Matches(Fixtures, fixture) && Matches(Keys, key);

        private static bool Matches(string patterns, string name) =>
            patterns.Split(' ').Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, name));
    }
}
