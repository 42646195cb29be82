using System.Globalization;
using Akka.Actor;
using Akka.Zab.Protocol;

namespace Akka.Zab.Hosting;

/// <summary>
/// Reconnects to unresponsive servers while this server finds no leader, or the leader does not reply. Two servers can fail to hear
/// each other although they are connected. The socket transport detects that itself; on Akka.NET's transport only the silence shows
/// it.
/// </summary>
/// <remarks>
/// Connections that reply are kept, because an application may share them. Any running actor system replies to the probe, with or
/// without a member. Whatever its own role, this server also probes those that are looking for a leader: see
/// <see cref="OneWayLinkDetector"/>. A slow server gets more time: see <see cref="ResetBackoff"/>.
/// </remarks>
internal sealed class Reconnector : UntypedActor, IWithTimers
{
    /// <summary>How long this server must be without a leader before it probes the others; longer than an election.</summary>
    public static readonly TimeSpan Silence = TimeSpan.FromSeconds(1);

    /// <summary>How long to wait for the reply to a probe.</summary>
    public static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The number of probes, because one can be lost while a connection is being established.</summary>
    private const int Probes = 2;

    private readonly IActorRef _peer;
    private readonly Func<IReadOnlyDictionary<Address, ICanTell>> _others;
    private readonly Func<Address, bool, bool> _reconnect;
    private readonly OneWayLinkDetector _voters;
    private readonly ResetBackoff _backoff;
    private readonly TimeProvider _time;
    private readonly HashSet<Address> _oneWay = [];
    private Dictionary<Address, ICanTell> _silent = [];
    private int _probesSent;
    private bool _serves;

    /// <param name="peer">This server's peer.</param>
    /// <param name="others">Returns an actor at each of the other servers.</param>
    /// <param name="reconnect">
    /// Closes the connections to an address, given whether its link is one-way; returns true if there was any.
    /// </param>
    /// <param name="time">Measures round trips and the backoff.</param>
    public Reconnector(
        IActorRef peer, Func<IReadOnlyDictionary<Address, ICanTell>> others, Func<Address, bool, bool> reconnect,
        TimeProvider time)
    {
        (_peer, _others, _reconnect, _time) = (peer, others, reconnect, time);
        (_voters, _backoff) = (new OneWayLinkDetector(time), new ResetBackoff(time));
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(
        IActorRef peer, Func<IReadOnlyDictionary<Address, ICanTell>> others, Func<Address, bool, bool> reconnect,
        TimeProvider time) =>
        Actor.Props.Create(() => new Reconnector(peer, others, reconnect, time));

    protected override void PreStart() => AskPeerLater();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ServingChanged changed:
                _serves = changed.Serving;
                _silent.Clear();
                _oneWay.Clear();
                Timers.CancelAll();
                AskPeerLater();
                break;
            case AskPeer:
                _peer.Tell(new GetPeerStatus());
                break;
            // A server that is catching up does not serve either, but it needs its connections.
            case PeerStatus { Role: ServerRole.Looking } or PeerStatus { Unanswered: true }:
                _silent = new Dictionary<Address, ICanTell>(_others());
                _probesSent = 0;
                ProbeSilent();
                break;
            case PeerStatus:
                AskPeerLater();
                break;
            case VoteHeard { From: var voter } when _others().TryGetValue(voter, out var target):
                if (!_voters.IsOverdueAtVote(voter) || !TryReset(voter)) Probe(voter, target);
                break;
            case VoteHeard:
                break;
            case ProbeHeard { From: var server }:
                if (_silent.ContainsKey(server)) _oneWay.Add(server);
                break;
            // Any process can send this, with any id.
            case ActorIdentity { MessageId: string id }:
                OnAnswer(id);
                break;
            case ProbesTimedOut when _silent.Count > 0 && _probesSent < Probes:
                ProbeSilent();
                break;
            case ProbesTimedOut:
                foreach (var server in _silent.Keys) TryReset(server);
                AskPeerLater();
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void Probe(Address server, ICanTell target) =>
        target.Tell(new Identify(FormattableString.Invariant($"{server} {_time.GetTimestamp()}")), Self);

    private void OnAnswer(string id)
    {
        if (id.Split(' ') is not [var address, var timestamp]
            || !long.TryParse(timestamp, CultureInfo.InvariantCulture, out var sentAt)
            || _others().Keys.FirstOrDefault(other => other.ToString() == address) is not { } server)
        {
            return;
        }
        _silent.Remove(server);
        _oneWay.Remove(server);
        _voters.Answered(server);
        _backoff.Answered(server, _time.GetElapsedTime(sentAt));
    }

    // A server that is down has no connection, so it causes no backoff that would delay its return.
    private bool TryReset(Address server)
    {
        if (!_backoff.Allows(server) || !_reconnect(server, _oneWay.Remove(server))) return false;
        _backoff.Closed(server);
        return true;
    }

    private void ProbeSilent()
    {
        _probesSent++;
        foreach (var (address, target) in _silent) Probe(address, target);
        Timers.StartSingleTimer(nameof(ProbeTimeout), new ProbesTimedOut(), ProbeTimeout);
    }

    // The jitter keeps servers from reconnecting at the same moment, which could cross their connections again.
    private void AskPeerLater()
    {
        if (!_serves)
            Timers.StartSingleTimer(nameof(Silence), new AskPeer(), Silence + (Silence * Random.Shared.NextDouble()));
    }

    /// <summary>From the peer: the server at this address is looking for a leader.</summary>
    internal sealed record VoteHeard(Address From);

    /// <summary>From the health probe's actor: the server at this address runs, and its messages arrive.</summary>
    internal sealed record ProbeHeard(Address From);

    /// <summary>To itself: the server has not served for a while.</summary>
    private sealed record AskPeer;

    /// <summary>To itself: the probes have timed out.</summary>
    private sealed record ProbesTimedOut;
}
