using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;
using Akka.Zab.Client.Leadership;

namespace Akka.Zab.Actors.Tests.Messages;

/// <summary>The client actor, when its server is unreachable for longer than the session timeout.</summary>
[Trait("Tier", "System")]
public sealed class ClientActorOutageTests(ShortSessionServer server)
    : MessageTest(server), IClassFixture<ShortSessionServer>
{
    [Fact]
    public async Task An_expiry_ends_locks_and_one_shot_watches_and_everything_else_continues()
    {
        await using var proxy = FaultyProxy.Start(Address);
        var zab = ZabClientActor.Start(
            Sys, $"127.0.0.1:{proxy.Port}{Root}", new ZabClientOptions { SessionTimeout = TimeSpan.FromSeconds(3) },
            new ZabClientActorOptions { RequestTimeout = Timeout });
        Probe states = new(Sys), watcher = new(Sys), once = new(Sys);
        Probe holder = new(Sys), waiter = new(Sys), leader = new(Sys);
        await zab.Ask<DoneReply>(new AddAuth("digest", "alice:secret"u8.ToArray()));
        zab.Tell(new SubscribeToSession(states.Ref));
        Assert.Equal(ConnectionState.Connected, (await states.NextAsync<ConnectionStateChanged>()).State);
        await watcher.AskAsync<DoneReply>(zab, new AddWatch("/a", AddWatchMode.Persistent));
        await once.AskAsync<DataReply>(zab, new GetData("/", Watch: true));
        var held = await holder.AskAsync<LockAcquired>(zab, new AcquireLock("/lock", holder.Ref));
        zab.Tell(new AcquireLock("/lock", waiter.Ref));
        await UntilChildrenAsync("/lock", 2);
        zab.Tell(new JoinElection("/leader", leader.Ref));
        var led = await leader.NextAsync<BecomeLeader>();
        Probe member = new(Sys), follower = new(Sys), observer = new(Sys);
        await member.AskAsync<GroupJoined>(zab, new JoinGroup("/group", "a", member.Ref) { Data = [1] });
        await follower.AskAsync<FollowedState>(zab, new Follow("/group", follower.Ref));
        await observer.AskAsync<FollowedLeader>(zab, new FollowLeader("/leader", observer.Ref));

        proxy.Become(Fault.Reset);
        Assert.Equal(ConnectionState.Disconnected, (await states.NextAsync<ConnectionStateChanged>()).State);
        await Assert.ThrowsAsync<SessionExpiredException>(() => zab.Ask<Reply>(new GetData("/")));
        Assert.Equal(ConnectionState.Expired, (await states.NextAsync<ConnectionStateChanged>()).State);
        Assert.Equal(held.FencingToken, (await holder.NextAsync<LockLost>()).FencingToken);
        await leader.NextAsync<LostLeadership>();
        var queued = zab.Ask<WhoAmIReply>(new WhoAmI());
        zab.Tell(new JoinGroup("/group", "a", member.Ref) { Data = [2] });
        proxy.Become(Fault.None);

        Assert.Contains(new Identity("digest", "alice"), (await queued).Identities);
        Assert.Equal(ConnectionState.Connected, (await states.NextAsync<ConnectionStateChanged>()).State);
        await waiter.NextAsync<LockAcquired>();
        Assert.True((await leader.NextAsync<BecomeLeader>()).FencingToken > led.FencingToken);
        await member.NextAsync<GroupJoined>();
        await follower.UntilAsync<FollowedState>(group => group.Children.Any(one => one.Data is [2]));
        await observer.UntilAsync<FollowedLeader>(current => current.Leader?.FencingToken > led.FencingToken);
        await once.NextAsync<WatchEventsMissed>();
        await watcher.NextAsync<WatchEventsMissed>();
        await Other.CreateAsync("/a", []);
        Assert.Equal("/a", (await watcher.NextAsync<WatchEvent>()).Path);
    }
}
