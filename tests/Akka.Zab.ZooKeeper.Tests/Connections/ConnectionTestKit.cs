using Akka.TestKit;
using Akka.Zab.Client;
using Akka.Zab.Sessions;
using Akka.Zab.ZooKeeper.Connections;
using Akka.Zab.ZooKeeper.Tests.Jute;

namespace Akka.Zab.ZooKeeper.Tests.Connections;

/// <summary>Test probes replace a connection's registry and session.</summary>
public abstract class ConnectionTestKit : ActorTest
{
    private protected static readonly byte[] Secret = [.. Enumerable.Range(1, 16).Select(i => (byte)i)];
    private protected static readonly byte[] Accepted =
        new Frame().Int(0).Int(4000).Long(0x0100000000000009).Buffer(Secret).Bool(false).WithLength();

    protected ConnectionTestKit()
    {
        Registry = CreateTestProbe();
        Session = CreateTestProbe();
    }

    protected TestProbe Registry { get; }

    protected TestProbe Session { get; }

    private protected static byte[] Get(int xid, string path) => Frame.Request(xid, 4).String(path).Bool(false).WithLength();

    private protected static byte[] Reply(int xid, long zxid, int error = 0)
        => new Frame().Int(xid).Long(zxid).Int(error).WithLength();

    private protected static IEnumerable<int> XidsOf(ClientRequests requests) => requests.Requests.Select(request => request.Xid);

    private protected static ClientOutput Missing(int xid) => new(xid, 1, new ErrorReply(ZabError.NoNode));

    private protected static ClientOutput Event(string path)
        => new(-1, 1, new WatchEvent(WatchEventType.NodeDataChanged, path, 1));

    private protected async Task<(TestClient Client, IClientSink Sink)> ConnectedAsync(
        ConnectionLimits? limits = null, int serverBuffer = 1 << 20, PortServices? services = null)
    {
        var client = new TestClient(Registry.Ref, limits, serverBuffer: serverBuffer, services: services);
        await client.SendAsync(Frame.Connect());
        var sink = (await Registry.ExpectMsgAsync<AttachClient>()).Sink;
        sink.Connected(new Connected(0x0100000000000009, Secret, 4000, Session.Ref));
        Assert.Equal(Accepted, await client.ReceiveAsync());
        return (client, sink);
    }
}
