using Akka.Actor;
using Akka.Zab.Protocol;

namespace Akka.Zab.Hosting;

/// <summary>
/// Makes the connections with silent servers anew while this server finds no leader, or the leader does not answer. Two servers
/// may not hear each other although their connections stand; <see cref="Client.Remoting.AbandonedConnections"/> tells how that
/// comes, and ends it on the transport of this project.
/// </summary>
/// <remarks>
/// An application may use the same connections, so those that carry an answer stay. Any process answers where its actor system
/// runs, whether it has a member or not.
/// </remarks>
internal sealed class Reconnector : UntypedActor, IWithTimers
{
    /// <summary>How long this server joins no leader before the others are asked. An election takes less.</summary>
    public static readonly TimeSpan Silence = TimeSpan.FromSeconds(1);

    /// <summary>How long an answer may take.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    /// <summary>A connection that is just being made may lose a question.</summary>
    private const int Questions = 2;

    private readonly IActorRef _peer;
    private readonly Func<IReadOnlyDictionary<Address, ICanTell>> _others;
    private readonly Action<IReadOnlyCollection<Address>> _connectAnew;
    private Dictionary<Address, ICanTell> _silent = [];
    private int _asked;
    private bool _serves;

    /// <param name="peer">This server's own.</param>
    /// <param name="others">Someone at each of the other servers.</param>
    /// <param name="connectAnew">Ends the connections with these, so that new ones are made.</param>
    public Reconnector(
        IActorRef peer, Func<IReadOnlyDictionary<Address, ICanTell>> others, Action<IReadOnlyCollection<Address>> connectAnew) =>
        (_peer, _others, _connectAnew) = (peer, others, connectAnew);

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <inheritdoc cref="Reconnector(IActorRef, Func{IReadOnlyDictionary{Address, ICanTell}}, Action{IReadOnlyCollection{Address}})"/>
    public static Props Props(
        IActorRef peer, Func<IReadOnlyDictionary<Address, ICanTell>> others, Action<IReadOnlyCollection<Address>> connectAnew) =>
        Actor.Props.Create(() => new Reconnector(peer, others, connectAnew));

    protected override void PreStart() => AskPeerLater();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ServingChanged changed:
                _serves = changed.Serving;
                Timers.CancelAll();
                AskPeerLater();
                break;
            case AskPeer:
                _peer.Tell(new GetPeerStatus());
                break;
            // Who is being brought up to date by a leader does not serve either, and needs its connections.
            case PeerStatus { Role: ServerRole.Looking } or PeerStatus { Unanswered: true }:
                _silent = new Dictionary<Address, ICanTell>(_others());
                _asked = 0;
                AskSilent();
                break;
            case PeerStatus:
                AskPeerLater();
                break;
            // Any process can send this, with any id.
            case ActorIdentity { MessageId: string id }:
                if (_silent.Keys.FirstOrDefault(address => address.ToString() == id) is { } answered) _silent.Remove(answered);
                break;
            case AnswersAreDue when _silent.Count > 0 && _asked < Questions:
                AskSilent();
                break;
            case AnswersAreDue:
                if (_silent.Count > 0) _connectAnew(_silent.Keys);
                AskPeerLater();
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void AskSilent()
    {
        _asked++;
        foreach (var (address, there) in _silent) there.Tell(new Identify(address.ToString()), Self);
        Timers.StartSingleTimer(nameof(Patience), new AnswersAreDue(), Patience);
    }

    // Not all servers at the same moment: then their connections might cross again.
    private void AskPeerLater()
    {
        if (!_serves)
            Timers.StartSingleTimer(nameof(Silence), new AskPeer(), Silence + (Silence * Random.Shared.NextDouble()));
    }

    /// <summary>To itself: the server has not served for a while.</summary>
    private sealed record AskPeer;

    /// <summary>To itself: who has not answered by now is silent.</summary>
    private sealed record AnswersAreDue;
}
