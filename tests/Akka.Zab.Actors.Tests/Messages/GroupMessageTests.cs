using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Actors.Tests.Messages;

/// <summary>An actor's listing in a group.</summary>
public sealed class GroupMessageTests(OneServer server) : MessageTest(server), IClassFixture<OneServer>
{
    private readonly OneServer _server = server;

    [Fact]
    public async Task A_followed_group_lists_its_members_with_their_latest_data()
    {
        var (zab, member, follower) = (ZabClientActor.Start(Sys, Servers), new Probe(Sys), new Probe(Sys));
        var join = new JoinGroup("/machines", "a", member.Ref) { Data = [1] };
        Assert.Equal(new GroupJoined("/machines", "a"), await member.AskAsync<GroupJoined>(zab, join));
        await member.AskAsync<GroupJoined>(zab, join with { Data = [1] });
        Assert.Equal(0, (await Other.ExistsAsync("/machines/a"))?.Version);
        Assert.Equal([1], Assert.Single(await new ZabGroup(Other, "/machines").GetMembersAsync()).Data);

        for (byte load = 2; load <= 100; load++) zab.Tell(join with { Data = [load] });
        zab.Tell(new Follow("/machines", follower.Ref));
        await follower.UntilAsync<FollowedState>(static group => group.Children.Single() is ("a", [100]));

        await zab.Ask<DoneReply>(new LeaveGroup("/machines", "a", member.Ref));
        Assert.Null(await Other.ExistsAsync("/machines/a"));
        Assert.Empty((await follower.NextAsync<FollowedState>()).Children);
    }

    [Fact]
    public async Task A_listing_returns_with_its_latest_data_after_an_expiry()
    {
        var (zab, member) = (ZabClientActor.Start(Sys, Servers), new Probe(Sys));
        await member.AskAsync<GroupJoined>(zab, new JoinGroup("/machines", "a", member.Ref) { Data = [1] });
        await member.AskAsync<GroupJoined>(zab, new JoinGroup("/machines", "a", member.Ref) { Data = [2] });
        var owner = (await Other.ExistsAsync("/machines/a"))?.EphemeralOwner;

        await _server.Ensemble.ExpireSessionAsync(zab);

        await OneServer.UntilAsync(async () =>
            await Other.ExistsAsync("/machines/a") is { } stat && stat.EphemeralOwner != owner);
        Assert.Equal([2], (await Other.GetDataAsync("/machines/a")).Data);
    }

    [Fact]
    public async Task A_restarted_process_waits_for_the_listing_of_its_previous_run()
    {
        var (zab, member, leaver) = (ZabClientActor.Start(Sys, Servers), new Probe(Sys), new Probe(Sys));
        await using var previous = await ZabClient.ConnectAsync(Servers);
        await new ZabGroup(previous, "/machines").JoinAsync("a", [1]);
        var joined = member.AskAsync<GroupJoined>(zab, new JoinGroup("/machines", "a", member.Ref) { Data = [2] });
        zab.Tell(new JoinGroup("/machines", "a", leaver.Ref));
        await zab.Ask<DoneReply>(new LeaveGroup("/machines", "a", leaver.Ref));
        await leaver.FailureAsync<OperationCanceledException>();
        Assert.False(joined.IsCompleted);

        await _server.ExpireAsync(previous);

        await joined;
        Assert.Equal([2], (await Other.GetDataAsync("/machines/a")).Data);
    }

    [Fact]
    public async Task A_refused_listing_fails_and_can_be_requested_again()
    {
        var (zab, member) = (ZabClientActor.Start(Sys, Servers), new Probe(Sys));
        await Other.CreateAsync("/machines", [], acl: [new(Permissions.Admin | Permissions.Read, "world", "anyone")]);
        var join = new JoinGroup("/machines", "a", member.Ref) { Data = [1] };

        var failure = await member.AskAsync<Status.Failure>(zab, join);

        Assert.IsType<NoAuthException>(failure.Cause);
        Assert.Equal(join, failure.State);
        await Other.SetAclAsync("/machines", Acl.Open);
        await member.AskAsync<GroupJoined>(zab, join);
    }

    [Fact]
    public async Task A_name_that_followers_would_not_show_is_refused()
    {
        var (zab, member) = (ZabClientActor.Start(Sys, Servers), new Probe(Sys));

        var failure = await member.AskAsync<Status.Failure>(zab, new JoinGroup("/machines", "zab-keep", member.Ref));

        Assert.IsType<ArgumentException>(failure.Cause);
    }

    [Fact]
    public async Task Refused_data_leaves_the_listing_as_it_was()
    {
        var (zab, member) = (ZabClientActor.Start(Sys, Servers), new Probe(Sys));
        var join = new JoinGroup("/machines", "a", member.Ref) { Data = [1] };
        await member.AskAsync<GroupJoined>(zab, join);

        await member.AskAsync<Status.Failure>(zab, join with { Data = new byte[20 << 20] });

        Assert.Equal([1], (await Other.GetDataAsync("/machines/a")).Data);
        await member.AskAsync<GroupJoined>(zab, join with { Data = [2] });
        Assert.Equal(1, (await Other.ExistsAsync("/machines/a"))?.Version);
    }
}
