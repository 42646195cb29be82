using Akka.Actor;
using Akka.TestKit;
using Akka.Zab.Client;
using Akka.Zab.Client.Codecs;
using Akka.Zab.Sessions;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Sessions;

public class ClientGatewayTests : ActorTest
{
    private readonly TestProbe _registry;
    private readonly IActorRef _gateway;

    public ClientGatewayTests()
    {
        _registry = CreateTestProbe();
        _gateway = Sys.ActorOf(ClientGateway.Props(_registry, 8 << 20));
    }

    [Fact]
    public void A_connect_is_passed_on_and_the_session_s_words_reach_the_client()
    {
        var client = CreateTestProbe();
        var session = CreateTestProbe();
        var request = new Connect(0, [], 5000, 0);
        _gateway.Tell(request, client);
        var attach = _registry.ExpectMsg<AttachClient>();
        Assert.Same(request, attach.Request);
        attach.Sink.Connected(new Connected(1, [], 5000, session));
        client.ExpectMsg<Connected>();
        Assert.Equal(session.Ref, client.LastSender);
        attach.Sink.Deliver([new ClientOutput(1, 1, DoneReply.Instance)]);
        client.ExpectMsg<ClientOutputs>();
        attach.Sink.Disconnected(DisconnectReason.Closed);
        client.ExpectMsg<Disconnected>();
        Assert.Equal(session.Ref, client.LastSender);
    }

    [Fact]
    public void A_client_that_speaks_later_versions_only_is_refused_and_one_that_speaks_earlier_ones_too_is_not()
    {
        const int later = ClientVersion.Newest + 1;
        _gateway.Tell(new Connect(0, [], 5000, 0) { OldestVersion = later, NewestVersion = later }, TestActor);
        Assert.Equal(DisconnectReason.ProtocolError, ExpectMsg<ConnectRefused>().Reason);
        _gateway.Tell(new Connect(0, [], 5000, 0) { NewestVersion = later }, TestActor);
        _registry.ExpectMsg<AttachClient>();
    }

    [Fact]
    public void A_client_of_this_process_needs_no_certificate()
    {
        var gateway = Sys.ActorOf(ClientGateway.Props(_registry, 8 << 20, requiresIdentity: true));

        gateway.Tell(new Connect(0, [], 5000, 0), TestActor);

        _registry.ExpectMsg<AttachClient>();
    }

    [Fact]
    public void A_client_that_stops_is_detached()
    {
        var client = CreateTestProbe();
        var session = Connect(client);
        Sys.Stop(client);
        session.ExpectMsg<ClientGone>();
    }

    [Fact]
    public void A_repeated_connect_leaves_the_first_connection_open_until_the_client_stops()
    {
        var client = CreateTestProbe();
        var first = Connect(client);
        var second = Connect(client);
        _gateway.Tell(new Identify(null), TestActor);
        ExpectMsg<ActorIdentity>();
        first.ExpectNoMsg(TimeSpan.Zero);
        Sys.Stop(client);
        first.ExpectMsg<ClientGone>();
        second.ExpectMsg<ClientGone>();
    }

    [Fact]
    public void Names_that_are_part_of_the_tree_reach_the_client_as_strings()
    {
        var client = CreateTestProbe();
        _gateway.Tell(new Connect(0, [], 5000, 0), client);
        var sink = _registry.ExpectMsg<AttachClient>().Sink;
        string[] names = [.. Enumerable.Range(0, 1000).Select(i => $"n-{i:D4}"), "zookeeper"];
        var tree = Akka.Zab.Tree.ZnodeTree.Empty.Edit();
        for (var i = 0; i < names.Length - 1; i++)
        {
            tree.Apply(new LoggedTxn(
                new TxnHeader(i + 1, 1, 1, 1), new CreateTxn("/" + names[i], null, Acl.Open, 0, i + 1)));
        }

        var inTree = Assert.IsType<ChildrenReply>(tree.Commit().Read(new GetChildren("/")));
        Assert.IsType<ChildNames>(inTree.Names);
        sink.Deliver([new ClientOutput(1, 1, inTree), new ClientOutput(2, 1, new MultiReply([inTree]))]);
        var outputs = client.ExpectMsg<ClientOutputs>().Outputs;
        foreach (var reply in new[] { outputs[0].Content, ((MultiReply)outputs[1].Content).Results[0] })
            Assert.Equal(names, Assert.IsType<string[]>(Assert.IsType<ChildrenReply>(reply).Names));
    }

    private TestProbe Connect(TestProbe client)
    {
        var session = CreateTestProbe();
        _gateway.Tell(new Connect(0, [], 5000, 0), client);
        _registry.ExpectMsg<AttachClient>().Sink.Connected(new Connected(1, [], 5000, session));
        client.ExpectMsg<Connected>();
        return session;
    }
}
