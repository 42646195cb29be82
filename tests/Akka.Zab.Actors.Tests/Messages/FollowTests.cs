using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;
using Akka.Zab.Client.Leadership;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Actors.Tests.Messages;

/// <summary>The states that followers of a subtree or a leader receive.</summary>
public sealed class FollowTests(OneServer server) : MessageTest(server), IClassFixture<OneServer>
{
    private readonly OneServer _server = server;

    [Fact]
    public async Task A_test_probe_expects_each_state_by_value()
    {
        var (zab, kit) = (ZabClientActor.Start(Sys, Servers), new global::Akka.TestKit.Xunit2.TestKit(Sys));
        var probe = kit.CreateTestProbe();

        probe.Send(zab, new Follow("/prices", probe));
        await probe.ExpectMsgAsync(new FollowedState("/prices"), Timeout);
        await Other.MultiAsync([NewZnode("/prices"), new Create("/prices/tea", [5], Acl.Open)]);
        await probe.ExpectMsgAsync(new FollowedState("/prices", ("/prices", []), ("/prices/tea", [5])), Timeout);
        await Other.SetDataAsync("/prices/tea", [6]);
        await probe.ExpectMsgAsync<FollowedState>(Timeout);
        await Other.MultiAsync([new Delete("/prices/tea"), new Delete("/prices")]);
        await probe.ExpectMsgAsync(new FollowedState("/prices"), Timeout);
        probe.Send(zab, new Unfollow("/prices", probe));
        await probe.ExpectMsgAsync<DoneReply>(Timeout);
    }

    [Fact]
    public async Task The_root_of_a_chroot_can_be_followed_and_an_asker_gets_the_first_state()
    {
        var (zab, follower) = (ZabClientActor.Start(Sys, Servers), new Probe(Sys));
        await Other.MultiAsync([NewZnode("/a"), NewZnode("/a/b"), NewZnode("/c"), NewZnode("/zab-keep")]);

        var state = await zab.Ask<FollowedState>(new Follow("/", follower.Ref));

        Assert.Equal(["a", "c"], state.Children.Select(static child => child.Name));
        Assert.Equal(["/", "/a", "/a/b", "/c", "/zab-keep"], state.Znodes.Keys);
        Assert.Same(state, await follower.NextAsync());
    }

    [Fact]
    public async Task Followers_share_one_copy_until_the_last_has_left()
    {
        await using var sessions = new ZabSessions(Servers);
        var (zab, first, second) = (ZabClientActor.Start(Sys, sessions), new Probe(Sys), new Probe(Sys));
        await Other.CreateAsync("/a", [1]);
        var state = await first.AskAsync<FollowedState>(zab, new Follow("/a", first.Ref));
        Assert.Same(state.Znodes, (await second.AskAsync<FollowedState>(zab, new Follow("/a", second.Ref))).Znodes);

        await first.AskAsync<DoneReply>(zab, new Unfollow("/a", first.Ref));
        await Other.SetDataAsync("/a", [2]);
        Assert.Equal([2], (await second.NextAsync<FollowedState>()).Data);
        await first.AskAsync<SyncReply>(zab, new Sync("/"));
        Sys.Stop(second.Ref);
        await UntilUnwatchedAsync(sessions.Current!, "/a");

        await Other.SetDataAsync("/a", [3]);
        var again = await first.AskAsync<FollowedState>(zab, new Follow("/a", first.Ref));
        Assert.Equal([3], Assert.Single(again.ChangesSince(state)).After!.Data);
    }

    [Fact]
    public async Task A_follower_continues_in_the_next_session()
    {
        var (zab, follower) = (ZabClientActor.Start(Sys, Servers), new Probe(Sys));
        await Other.MultiAsync([NewZnode("/a"), NewZnode("/a/same")]);
        var before = await follower.AskAsync<FollowedState>(zab, new Follow("/a", follower.Ref));

        await _server.Ensemble.ExpireSessionAsync(zab);
        await Other.SetDataAsync("/a", [1]);

        Assert.Equal("/a", Assert.Single((await follower.NextAsync<FollowedState>()).ChangesSince(before)).Path);
    }

    [Fact]
    public async Task A_follower_that_starts_during_an_outage_waits_for_the_servers()
    {
        var attempts = 0;
        await using var sessions = new ZabSessions(token => Interlocked.Increment(ref attempts) <= 3
            ? throw new OperationTimeoutException()
            : ZabClient.ConnectAsync(Servers, null, token));
        var (zab, follower, member) = (ZabClientActor.Start(Sys, sessions), new Probe(Sys), new Probe(Sys));

        zab.Tell(new JoinGroup("/group", "a", member.Ref));
        Assert.False((await follower.AskAsync<FollowedState>(zab, new Follow("/a", follower.Ref))).Exists);
        await member.NextAsync<GroupJoined>();
    }

    [Fact]
    public async Task An_unreadable_path_fails_until_the_actor_has_permission()
    {
        var (zab, follower) = (ZabClientActor.Start(Sys, Servers), new Probe(Sys));
        Acl[] closed = [new(Permissions.Admin, "world", "anyone")];
        await Other.MultiAsync([NewZnode("/a"), new Create("/a/secret", [1], closed)]);

        object[] requests = [new Follow("/a/secret", follower.Ref), new FollowLeader("/a/secret", follower.Ref)];
        foreach (var request in requests)
        {
            var failure = await follower.AskAsync<Status.Failure>(zab, request);
            Assert.Equal("/a/secret", Assert.IsType<NoAuthException>(failure.Cause).Path);
            Assert.Equal(request, failure.State);
        }
        Assert.Empty((await follower.AskAsync<FollowedState>(zab, new Follow("/a", follower.Ref))).Children);

        await Other.SetAclAsync("/a/secret", Acl.Open);
        Assert.Equal([1], (await follower.AskAsync<FollowedState>(zab, new Follow("/a/secret", follower.Ref))).Data);
    }

    [Fact]
    public async Task Followers_and_members_are_told_when_the_client_actor_stops()
    {
        var (zab, follower, member) = (ZabClientActor.Start(Sys, Servers), new Probe(Sys), new Probe(Sys));
        await follower.AskAsync<FollowedState>(zab, new Follow("/a", follower.Ref));
        await member.AskAsync<GroupJoined>(zab, new JoinGroup("/group", "a", member.Ref));

        Sys.Stop(zab);

        await follower.FailureAsync<OperationCanceledException>();
        await member.FailureAsync<OperationCanceledException>();
    }

    [Fact]
    public async Task An_observer_learns_each_leader_and_is_no_candidate()
    {
        var (zab, observer, candidate) = (ZabClientActor.Start(Sys, Servers), new Probe(Sys), new Probe(Sys));
        var nobody = new FollowedLeader("/leader", null);
        Assert.Equal(nobody, await observer.AskAsync<FollowedLeader>(zab, new FollowLeader("/leader", observer.Ref)));

        var first = await new ZabElection(Other, "/leader", "first").LeadAsync();
        Assert.Equal(nobody with { Leader = new("first", first.FencingToken) }, await observer.NextAsync());
        zab.Tell(new JoinElection("/leader", candidate.Ref) { Id = "second" });
        await UntilChildrenAsync("/leader", 2);
        await first.DisposeAsync();

        var second = await candidate.NextAsync<BecomeLeader>();
        Assert.Equal(nobody with { Leader = new("second", second.FencingToken) }, await observer.NextAsync());
        Sys.Stop(candidate.Ref);
        Assert.Equal(nobody, await observer.NextAsync());
    }

    [Fact]
    public void States_that_a_test_makes_up_have_changes()
    {
        var earlier = new FollowedState("/p", ("/p", []), ("/p/a", [1]), ("/p/b", [1]));
        var later = new FollowedState("/p", ("/p", []), ("/p/a", [2]), ("/p/c", [1]));

        Assert.Equal(["/p/a", "/p/b", "/p/c"], later.ChangesSince(earlier).Select(static change => change.Path));
        Assert.Equal(3, later.ChangesSince(null).Count(static change => change.Before is null));
        Assert.Contains("\"/p/a\", Data = [2]", $"{later}");
    }

    [Fact]
    public void An_update_among_100000_znodes_copies_no_others()
    {
        var state = SubtreeState.Empty.With(Enumerable.Range(0, 100_000).Select(static i => Znode($"/p/{i}", 1)));
        var earlier = new FollowedState("/p", state);

        var before = GC.GetAllocatedBytesForCurrentThread();
        var changes = new FollowedState("/p", state.With([Znode("/p/7", 2)])).ChangesSince(earlier);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 20_000);
        Assert.Equal("/p/7", Assert.Single(changes).Path);

        static (string, CachedZnode?) Znode(string path, long zxid) => (path, new CachedZnode([], 1, zxid, 0));
    }
}
