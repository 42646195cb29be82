using Akka.Actor;
using Akka.Zab.Client.Actors;
using Akka.Zab.TestKit;
using Xunit;

public class ActorTests() : Akka.TestKit.Xunit2.TestKit("akka.test.single-expect-default = 60s")
{
    [Fact]
    public async Task An_actor_gets_the_lock_loses_it_and_sees_a_new_price()
    {
        await using var ensemble = await TestEnsemble.StartAsync();
        var other = await ensemble.ConnectAsync();
        var zab = ZabClientActor.Start(Sys, ensemble.ConnectionString);
        var probe = CreateTestProbe();

        zab.Tell(new AcquireLock("/locks/prices", probe), probe);
        var granted = await probe.ExpectMsgAsync<LockAcquired>();
        await ensemble.ExpireSessionAsync(zab);
        await probe.ExpectMsgAsync(new LockLost("/locks/prices", granted.FencingToken));

        zab.Tell(new Follow("/price", probe), probe);
        await probe.ExpectMsgAsync(new FollowedState("/price"));
        await other.CreateAsync("/price", [5]);
        await probe.ExpectMsgAsync(new FollowedState("/price", ("/price", [5])));
    }
}
