using Akka.Actor;
using Akka.Configuration;
using Akka.Coordination;

namespace Akka.Zab.Examples;

/// <summary>
/// An Akka.Coordination lease for the split-brain resolver, cluster singletons and sharding, set up in HOCON.
/// </summary>
public class Lease(Ensembles ensembles) : Example(ensembles)
{
    [Theory, MemberData(nameof(OverTheWire))]
    public async Task Only_one_owner_holds_the_lease(Via via)
    {
        var config = ConfigurationFactory.ParseString($$"""
            akka.loglevel = WARNING
            my-lease {
              lease-class = "Akka.Zab.Client.Coordination.ZabLease, Akka.Zab.Client"
              connect-string = "{{await ConnectStringAsync(via)}}"
              path = "/leases"
              lease-operation-timeout = 20s
            }
            """);
        using var one = ActorSystem.Create("one", config);
        using var two = ActorSystem.Create("two", config);

        // The split-brain resolver makes these calls when its lease-majority.lease-implementation is my-lease.
        var mine = LeaseProvider.Get(one).GetLease("majority", "my-lease", "node-1");
        var theirs = LeaseProvider.Get(two).GetLease("majority", "my-lease", "node-2");
        Assert.True(await mine.Acquire());
        Assert.False(await theirs.Acquire());
        Assert.True(mine.CheckLease());
        Assert.True(await mine.Release());
        Assert.True(await theirs.Acquire());
    }
}
