using Akka.Zab.Client;
using Akka.Zab.Client.Jute;

namespace Akka.Zab.Extensions.Tests.Outages;

/// <summary>No follower goes stale: it shows the next change, or its reader gets the failure.</summary>
public sealed class FollowerContractTests(OneServer server) : IClassFixture<OneServer>
{
    // An expiry, a refused watch, a refused read, and (null) a change that an ACL hides from the watch.
    private static readonly ZabError?[] Faults = [ZabError.SessionExpired, ZabError.SystemError, ZabError.NoAuth, null];

    // One column for each fault: the follower catches up (+), or ends with it (x). A stale one is a question mark.
    private static readonly (string Outcomes, string Follower)[] Table =
    [
        ("++x+", nameof(FollowerCase.DataStream)),
        ("++x+", nameof(FollowerCase.ChildrenStream)),
        ("++x+", nameof(FollowerCase.SubtreeStream)),
        ("++x+", nameof(FollowerCase.GroupStream)),
        ("++x+", nameof(FollowerCase.LeaderStream)),
        ("++++", nameof(FollowerCase.FollowMessage)),
        ("++++", nameof(FollowerCase.FollowLeaderMessage)),
        ("++++", nameof(FollowerCase.Cache)),
        ("++++", nameof(FollowerCase.Configuration)),
        ("++++", nameof(FollowerCase.HostSubtreeConfiguration)),
        ("++++", nameof(FollowerCase.HostJsonConfiguration)),
        ("++++", nameof(FollowerCase.HostDiscovery)),
        ("++++", nameof(FollowerCase.AkkaDiscovery)),
        ("++++", nameof(FollowerCase.SingletonProxyFeed)),
    ];

    // All cases run at once, because a hidden change is found only by the next recheck.
    [Fact, Trait("Tier", "System")]
    public async Task A_follower_catches_up_or_ends_with_the_failure()
    {
        var rows = await Task.WhenAll(Table.Select(async row =>
            (new string(await Task.WhenAll(Faults.Select(fault => RunAsync(row.Follower, fault)))), row.Follower)));

        Assert.True(Table.SequenceEqual(rows), $"These rows differ:\n{string.Join('\n', rows.Except(Table))}");
    }

    private async Task<char> RunAsync(string follower, ZabError? fault)
    {
        var chroot = await server.ChrootAsync();
        using var relay = new RefusingRelay(server, fault ?? ZabError.Ok);
        await using var writer = await ZabClient.ConnectAsync(server.Address + chroot);
        await using var run = new FollowerCase(server.System, relay.Address + chroot, writer);
        await run.StartAsync(follower);
        try
        {
            if (fault is null) return await HideChangeAsync(run);
            relay.Refuse(OpCode.GetData, OpCode.GetChildren, OpCode.GetChildren2, OpCode.MultiRead, OpCode.PinnedRead);
            await run.ChangeAsync();
            await relay.Refused.WaitAsync(Hang.Limit);
            return await run.CatchesUpAsync() ? '+' : '?';
        }
        catch (ZabException e) when (e.Error == fault)
        {
            return 'x';
        }
    }

    private static async Task<char> HideChangeAsync(FollowerCase run)
    {
        await run.SetAclAsync([new Acl(Permissions.All & ~Permissions.Read, "world", "anyone")]);
        await run.ChangeAsync();
        await run.SetAclAsync(Acl.Open);
        try
        {
            return await run.CatchesUpAsync() ? '+' : '?';
        }
        catch (NoAuthException)
        {
            // A stream's recheck fell between the two ACLs, so its reader knows.
            return '+';
        }
    }
}
