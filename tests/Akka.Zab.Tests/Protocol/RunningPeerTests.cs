using Akka.Actor;
using Akka.TestKit;
using Akka.Zab.History;
using Akka.Zab.Protocol;
using Akka.Zab.Tree;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Tests.Protocol;

public sealed class RunningPeerTests : PeerTest, IPeerDirectory
{
    /// <summary>Otherwise the heartbeats of a leader that gets no thread would be repeated.</summary>
    [Fact]
    public void A_peer_counts_as_running_only_while_it_handles_a_message()
    {
        var peer = ActorOfAsTestActorRef<Peer>(Akka.Zab.Protocol.Peer.Props(new PeerContext
        {
            Self = 1,
            Ensemble = new Ensemble([new Member(1, MemberRole.Participant), new Member(2, MemberRole.Participant)]),
            Directory = this,
            History = Journal,
            Replica = Replica,
            Sessions = Sessions,
            Settings = Settings,
            IsOnlyWriter = static () => true,
            FindMissingDatabase = static () => null,
            Random = new Random(1),
            RepeaterTime = new FakeTimeProvider(),
        }));
        peer.Tell(new Recovered(0, 0, ZnodeTree.Empty, [], 0, VoteState.Held, 0));
        var (repeater, wasRunning) = (peer.UnderlyingActor.Host.Repeater!, false);
        Sessions.SetAutoPilot(new DelegateAutoPilot((_, _) =>
        {
            wasRunning = repeater.IsPeerRunning;
            return AutoPilot.NoAutoPilot;
        }));

        peer.Tell(new GetPeerStatus(), Sessions);

        Assert.Equal((true, false), (wasRunning, repeater.IsPeerRunning));
    }

    ICanTell IPeerDirectory.Peer(int server) => ActorRefs.Nobody;
}
