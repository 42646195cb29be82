using Akka.Actor;
using Akka.TestKit;
using Akka.Zab.Client;
using Akka.Zab.Client.Codecs;
using Akka.Zab.Replica;
using Akka.Zab.Sessions;

namespace Akka.Zab.Tests.Sessions;

/// <summary>A server admits a limited number of Akka clients in other processes.</summary>
public sealed class AkkaConnectionLimitTests : RegistryTestKit
{
    private const int Limit = 8;

    private readonly TestProbe _client;

    public AkkaConnectionLimitTests()
    {
        _client = CreateTestProbe();
        Start(settings => settings with { MaxAkkaConnections = Limit });
    }

    [Fact]
    public void A_new_client_is_refused_at_the_limit_until_another_leaves()
    {
        var session = Fill();
        AttachRemote();
        AssertRefused();

        Watch(session);
        session.Tell(new ClientGone());
        ExpectTerminated(session);

        AwaitAssert(() =>
        {
            AttachRemote();
            Replica.FishForMessage<AttachSession>(_ => true, TimeSpan.FromMilliseconds(500));
        });
    }

    [Fact]
    public void Clients_that_resume_a_session_have_an_eighth_more_room()
    {
        Fill();

        AttachRemote(sessionId: 7);
        Assert.Equal(7, Replica.ExpectMsg<AttachSession>().SessionId);
        AttachRemote(sessionId: 8);
        AssertRefused();
    }

    [Fact]
    public void Other_clients_are_admitted_at_the_limit()
    {
        Fill();

        Registry.Tell(new AttachClient(new Connect(0, [], 5000, 0), new ActorSink(_client, TestActor), "local"));

        Replica.ExpectMsg<AttachSession>();
    }

    [Fact]
    public void Clients_that_wait_for_a_leader_count()
    {
        for (var i = 0; i <= Limit; i++) AttachRemote();

        AssertRefused();
        Serve();
        Assert.All(Replica.ReceiveN(Limit), message => Assert.IsType<AttachSession>(message));
    }

    private IActorRef Fill()
    {
        Serve();
        for (var i = 0; i < Limit; i++) AttachRemote();
        return Replica.ReceiveN(Limit).Cast<AttachSession>().Last().Session;
    }

    private void AssertRefused() =>
        Assert.Equal(DisconnectReason.NotServing, _client.ExpectMsg<ConnectRefused>().Reason);

    private void AttachRemote(long sessionId = 0)
    {
        var link = new ClientLink(1, ClientMessageRegistry.For(Sys), 1 << 20, 1 << 20);
        var sink = new RemoteSink(_client, ActorRefs.Nobody, link, 1 << 20);
        Registry.Tell(new AttachClient(new Connect(sessionId, new byte[16], 5000, 0), sink, "remote"));
    }
}
