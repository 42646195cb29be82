namespace Akka.Zab.Client.Tests.Connection;

/// <summary>Which reads in flight are repeated after a lost connection.</summary>
public class RepeatedReadTests
{
    private static readonly (Request Read, Request Write)[] Affected =
    [
        (new GetData("/a"), new SetData("/a", [])),
        (new GetData("/a", Watch: true), new Delete("/a")),
        (new GetData("/a"), new SetAcl("/a", Acl.Open)),
        (new GetData("/a"), Create("/a/b")),
        (new Exists("/a", Watch: true), Create("/a")),
        (new Exists("/"), new Delete("/a")),
        (new Exists("/q/n-0000000007"), Create("/q/n-", CreateMode.PersistentSequential)),
        (new GetAcl("/a"), new SetAcl("/a", Acl.Open)),
        (new GetChildren("/q"), Create("/q/", CreateMode.EphemeralSequential)),
        (new GetChildren("/a"), new SetData("/a", [])),
        (new GetChildrenPage("/a", null, 10), new Delete("/a/b")),
        (new GetAllChildrenNumber("/"), Create("/a/b/c")),
        (new GetAllChildrenNumber("/a"), new Delete("/a")),
        (new GetAllChildrenNumber("/a"), new SetAcl("/a", Acl.Open)),
        (new GetEphemerals(""), Create("/a/b", CreateMode.Ephemeral)),
        (new GetEphemerals("/a"), new Delete("/ab")),
        (new GetEphemerals("/q/n-00"), Create("/q/n-", CreateMode.EphemeralSequential)),
        (new CheckWatches("/a", WatchType.Data), new SetData("/a", [])),
        (new MultiRead([new GetData("/b"), new GetChildren("/a")]), Create("/a/b")),
        (new GetData("/a"), new Multi([new Check("/b"), new SetData("/a", [])])),
    ];

    private static readonly (Request Read, Request Write)[] Unaffected =
    [
        (new GetData("/a"), new SetData("/ab", [])),
        (new GetData("/a", Watch: true), Create("/b")),
        (new GetData("/a/b"), new SetData("/a", [])),
        (new GetData("/a/b"), new SetAcl("/a", Acl.Open)),
        (new GetData("/a"), new Multi([new Check("/a"), new SetData("/b", [])])),
        (new GetData("/a"), new Sync("/a")),
        (new GetData("/a"), new AddAuth("digest", [1])),
        (new GetChildren("/a"), new SetData("/a/b", [])),
        (new GetChildren("/a"), Create("/a/b/c")),
        (new Exists("/q/n-other-name"), Create("/q/n-", CreateMode.PersistentSequential)),
        (new Exists("/q/n-"), Create("/q/n-", CreateMode.PersistentSequential)),
        (new GetAllChildrenNumber("/a"), new SetData("/a", [])),
        (new GetAllChildrenNumber("/a"), Create("/ab")),
        (new GetEphemerals("/"), Create("/a")),
        (new GetEphemerals("/a"), new Delete("/b")),
        (new MultiRead([new GetData("/b")]), new Delete("/a")),
        (new AddWatch("/a", AddWatchMode.Persistent), new Delete("/a")),
        (new Sync("/"), Create("/a")),
    ];

    [Theory]
    [InlineData("")]
    [InlineData("/app")]
    public void A_read_fails_exactly_if_a_later_write_in_flight_may_change_its_result(string chroot)
    {
        Assert.All(Affected, pair => Assert.False(IsRepeated(pair.Read, pair.Write, chroot)));
        Assert.All(Unaffected, pair => Assert.True(IsRepeated(pair.Read, pair.Write, chroot)));
    }

    [Fact]
    public void Writes_also_change_the_znodes_that_the_servers_maintain()
    {
        var usage = new GetData("/zookeeper/quota/a/zookeeper_stats");
        Assert.False(IsRepeated(new GetData("/zookeeper/config"), new Reconfigure(null, "3", null)));
        Assert.False(IsRepeated(usage, new SetData("/a/b", [1])));
        Assert.True(IsRepeated(usage, new SetData("/b", [1])));
    }

    [Fact]
    public void A_read_after_the_write_is_repeated()
    {
        var servers = new FakeServers();
        servers.Accept();
        _ = servers.Call(new Delete("/a"));
        _ = servers.Call(new GetData("/a"));

        servers.Disconnect();

        Assert.Equal(new GetData("/a"), Assert.Single(servers.Accept().Sent).Operation);
    }

    [Fact]
    public void A_write_that_was_not_sent_follows_the_repeated_read()
    {
        var servers = new FakeServers(new ZabClientOptions { MaxOutstandingRequests = 1 });
        servers.Accept();
        var read = servers.Call(new GetData("/a"));
        _ = servers.Call(new Delete("/a"));

        servers.Disconnect();
        var next = servers.Accept();
        servers.Serve(next, 0);

        Assert.IsNotType<ErrorReply>(ReplyOf(read));
        Assert.Equal([new GetData("/a"), new Delete("/a")], next.Sent.Select(static sent => sent.Operation));
    }

    private static Reply? ReplyOf(Task<Reply> call) => call.IsCompleted ? call.Result : null;

    private static Create Create(string path, CreateMode mode = CreateMode.Persistent) => new(path, [], Acl.Open, mode);

    private static bool IsRepeated(Request read, Request write, string chroot = "")
    {
        var servers = new FakeServers(new ZabClientOptions { Chroot = chroot });
        servers.Accept();
        var call = servers.Call(read);
        _ = servers.Call(write);

        servers.Disconnect();

        var sent = servers.Accept().Sent;
        if (ReplyOf(call) is not { } reply) return sent[0].Operation.GetType() == read.GetType();
        Assert.Equal(ZabError.ConnectionLoss, Assert.IsType<ErrorReply>(reply).Error);
        Assert.Empty(sent);
        return false;
    }
}
