using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Sessions;

namespace Akka.Zab.Tests.Sessions;

/// <summary>An identity ends with the TLS connection that proved it.</summary>
public class CertifiedSinkTests : ActorTest
{
    [Fact]
    public void Nothing_passes_once_the_address_has_had_another_certificate()
    {
        var (session, isSamePeer, requests) = (CreateTestProbe(), true, new ClientRequests([]));
        var sink = new CertifiedSink(new ActorSink(TestActor, ActorRefs.Nobody), () => isSamePeer);
        sink.Connected(new Connected(1, [], 5000, session));
        ExpectMsg<Connected>();
        Assert.Same(requests, sink.Admit(requests, TestActor));

        isSamePeer = false;
        sink.Deliver([]);
        isSamePeer = true;

        Assert.Null(sink.Admit(requests, TestActor));
        sink.Disconnected(session.ExpectMsg<ReleaseClient>().Reason);
        ExpectMsg<Disconnected>();
    }
}
