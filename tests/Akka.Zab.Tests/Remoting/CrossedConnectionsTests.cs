using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Remote;
using Akka.TestKit;
using Akka.Zab.Client.Remoting;

namespace Akka.Zab.Tests.Remoting;

/// <summary>Which peers are reconnected, in virtual time. The test publishes Akka.Remote's events.</summary>
public sealed class CrossedConnectionsTests : ActorTest
{
    private const string Settings = """
        akka.scheduler.implementation = "Akka.TestKit.TestScheduler, Akka.TestKit"
        akka.actor.provider = remote
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
        """;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(4);

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly List<Address> _resets = [];
    private readonly Address _own;
    private readonly Address _silent;

    public CrossedConnectionsTests() : base(Settings)
    {
        _listener.Start();
        _own = ((ExtendedActorSystem)Sys).Provider.DefaultAddress;
        _silent = _own.WithPort(((IPEndPoint)_listener.LocalEndpoint).Port);
        Func<Address, bool> reset = peer =>
        {
            _resets.Add(peer);
            return true;
        };
        ActorOfAsTestActorRef<CrossedConnections>(Props.Create(() => new CrossedConnections(Timeout, reset)));
    }

    [Fact]
    public void A_silent_peer_is_reconnected_after_the_timeout()
    {
        Cross(_silent);

        Advance(Timeout - TimeSpan.FromMilliseconds(1));
        Assert.Empty(_resets);
        Advance(TimeSpan.FromMilliseconds(1));
        Assert.Equal([_silent], _resets);
    }

    [Fact]
    public async Task A_peer_that_answers_keeps_its_connections()
    {
        Cross(_own);
        // The root guardian answers in order, so this answer follows that to the probe.
        await ((ExtendedActorSystem)Sys).Provider.RootGuardian.Ask<ActorIdentity>(new Identify(null), Hang.Limit);

        Advance(Timeout);

        Assert.Empty(_resets);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_silent_peer_keeps_its_only_connection(bool isInbound)
    {
        Sys.EventStream.Publish(new AssociatedEvent(_own, _silent, isInbound));

        Advance(Timeout);

        Assert.Empty(_resets);
    }

    [Fact]
    public void A_peer_is_left_alone_once_the_dialled_connection_has_ended()
    {
        Cross(_silent);
        Sys.EventStream.Publish(new DisassociatedEvent(_own, _silent, inbound: false));
        Sys.EventStream.Publish(new AssociatedEvent(_own, _silent, inbound: true));

        Advance(Timeout);

        Assert.Empty(_resets);
    }

    protected override void AfterAll()
    {
        _listener.Dispose();
        base.AfterAll();
    }

    private void Cross(Address peer)
    {
        Sys.EventStream.Publish(new AssociatedEvent(_own, peer, inbound: false));
        Sys.EventStream.Publish(new AssociatedEvent(_own, peer, inbound: true));
    }

    private void Advance(TimeSpan time) => ((TestScheduler)Sys.Scheduler).Advance(time);
}
