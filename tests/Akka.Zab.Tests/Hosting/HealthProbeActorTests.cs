using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Akka.TestKit;
using Akka.Zab.Hosting;
using Akka.Zab.Protocol;

namespace Akka.Zab.Tests.Hosting;

/// <summary>How a server answers health probes.</summary>
public sealed class HealthProbeActorTests : ActorTest
{
    private readonly IActorRef _healthProbe;
    private readonly ConcurrentQueue<Address> _senders = [];
    private TimeSpan? _stalledFor;

    public HealthProbeActorTests()
    {
        var peer = CreateTestProbe();
        peer.SetAutoPilot(new DelegateAutoPilot((sender, _) =>
        {
            var status = new PeerStatus(1, ServerRole.Following, 2, 1, 0, 0, 0, 0, 0, 0, 0, 0, Serving: true);
            sender.Tell(status with { JournalStalledFor = _stalledFor });
            return AutoPilot.KeepRunning;
        }));
        _healthProbe = Sys.ActorOf(
            HealthProbeActor.Props(peer, status => $"leader {status.Leader}", _senders.Enqueue));
    }

    [Fact]
    public void The_sender_of_a_probe_is_reported()
    {
        _healthProbe.Tell(new HealthProbe(0));
        ExpectMsg<HealthReport>();

        Assert.Equal(TestActor.Path.Address, Assert.Single(_senders));
    }

    [Fact]
    public void A_server_is_not_available_while_its_journal_is_stalled()
    {
        _healthProbe.Tell(new ServingChanged(ServerRole.Following, 1, 1, Serving: true));
        _stalledFor = TimeSpan.FromSeconds(3);
        Assert.False(Serves());
        _stalledFor = null;
        Assert.True(Serves());
    }

    [Fact]
    public void A_server_is_available_while_it_serves_and_has_not_withdrawn()
    {
        Sys.EventStream.Subscribe(TestActor, typeof(UnhandledMessage));
        Assert.False(Serves());
        _healthProbe.Tell(new ServingChanged(ServerRole.Following, 1, 1, Serving: true));
        Assert.True(Serves());
        _healthProbe.Tell(new HealthProbeActor.Withdraw());
        Assert.False(Serves());
        _healthProbe.Tell(new ServingChanged(ServerRole.Leading, 2, 2, Serving: true));
        Assert.False(Serves());
        _healthProbe.Tell(new HealthProbeActor.Stay());
        Assert.True(Serves());
        _healthProbe.Tell(new ServingChanged(ServerRole.Looking, 0, 2, Serving: false));
        Assert.False(Serves());
    }

    private bool Serves()
    {
        _healthProbe.Tell(new HealthProbe(0));
        var standing = ExpectMsg<HealthReport>();
        Assert.False(standing.InCluster || standing.SeesNode);
        Assert.Equal("leader 2", standing.State);
        return standing.Serves;
    }
}
