using System.Collections.Immutable;
using Akka.Zab.Protocol;

namespace Akka.Zab.Pages.Ensemble;

/// <summary>
/// Builds the event list. Leader changes come from the peer's own observations. A poll notices a lost server seconds late, so
/// such an event is dated back and inserted where it belongs.
/// </summary>
internal sealed class EventLog
{
    private const int MaxEvents = 50;

    /// <summary>How long a poll's verdict on a server can lag behind.</summary>
    private static readonly TimeSpan _pollLag = 2 * Timeline.Step;

    private readonly Dictionary<int, Presence> _servers = [];
    private EnsembleState? _before;
    private PeerEvent? _lastRead, _term, _termEnd;
    private bool _writesStopped, _isStarting;

    /// <summary>The latest events, newest first.</summary>
    public ImmutableList<EnsembleEvent> Events { get; private set; } = [];

    /// <summary>Notes that the next observations are a new peer's: the first one's, or one after a restart.</summary>
    public void StartPeer(DateTimeOffset at)
    {
        _isStarting = true;
        if (_before is { } before) Add(new(at, $"Server {before.Self} restarted its actor system."));
    }

    /// <summary>Adds the events since the previous poll.</summary>
    /// <param name="now">The result of the poll.</param>
    /// <param name="observed">The peer's latest observations, oldest first, including those already read.</param>
    public void Update(EnsembleState now, IReadOnlyList<PeerEvent> observed)
    {
        foreach (var one in observed.Reverse().TakeWhile(one => !ReferenceEquals(one, _lastRead)).Reverse().ToList())
        {
            Read(one, now);
            _lastRead = one;
        }
        // Startup is no event: until the first leader is known, servers are still coming up.
        if (_term is null || _isStarting) return;
        if (_before is { Servers.IsEmpty: false } before)
        {
            foreach (var server in Ids(now).Except(Ids(before))) Add(new(now.At, $"Server {server} was added."));
            foreach (var server in Ids(before).Except(Ids(now)))
            {
                Add(new(now.At, $"Server {server} was removed."));
                _servers.Remove(server);
            }
        }
        foreach (var server in now.Servers) Compare(server, now);
        if (now.HasNoQuorum && !_writesStopped)
        {
            _writesStopped = true;
            var at = now.Down.Select(server => Of(server).LostAt).Append(_termEnd?.At).Max() ?? now.At;
            Add(new(at, "Writes have stopped", $": {now.Up} of {now.Servers.Length} servers are left.", IsMajor: true));
        }
        _before = now;
    }

    private void Read(PeerEvent one, EnsembleState now)
    {
        var presence = Of(one.Server);
        switch (one.Kind)
        {
            case PeerEventKind.Disconnected:
                presence.DisconnectedAt = one.At;
                break;
            case PeerEventKind.Reconnected:
                // A quick restart falls between two polls.
                if (presence.DisconnectedAt is { } since) MarkLost(one.Server, since);
                MarkBack(one.Server, one.At);
                break;
            case PeerEventKind.Serving:
                _isStarting = false;
                MarkBack(one.Server, one.At);
                if (_term is not null) Add(EnsembleEvent.OfStart(one, _term, one.At - _termEnd?.At, _writesStopped, now.Self));
                (_term, _termEnd, _writesStopped, presence.WasUp) = (one, null, false, true);
                break;
            default:
                _termEnd = one;
                Add(EnsembleEvent.OfEnd(one, now.Self));
                if (one.Kind == PeerEventKind.LeaderLost) presence.LostAt = one.At;
                if (one.Kind == PeerEventKind.LeaderStopping) presence.StoppingAt = one.At;
                break;
        }
    }

    private void Compare(ServerView server, EnsembleState now)
    {
        var presence = Of(server.Id);
        if (!server.IsUp)
        {
            // The failed poll may have been sent before the server came back.
            if (presence.DisconnectedAt is null && now.At - presence.BackAt < _pollLag) return;
            DateTimeOffset?[] lastSigns = [server.LastSeen, presence.StoppingAt, presence.BackAt, now.At - _pollLag];
            MarkLost(server.Id, presence.DisconnectedAt ?? lastSigns.Max()!.Value);
            return;
        }
        // A server counts as up until a poll fails, so only a report, its own or the leader's, proves that it is.
        var leader = now.Servers.FirstOrDefault(other => other.Id == now.Leader);
        var seen = leader?.Last?.Lags.Any(lag => lag.Server == server.Id) == true && _before?.Down.Contains(server.Id) == true
            ? now.At
            : server.LastSeen;
        presence.WasUp |= seen is not null || leader?.Last?.Lags.Any(lag => lag.Server == server.Id) == true;
        if (seen > (presence.LostAt ?? presence.DisconnectedAt)) MarkBack(server.Id, seen!.Value);
    }

    private void MarkLost(int server, DateTimeOffset at)
    {
        if (Of(server) is not { WasUp: true, LostAt: null } presence) return;
        presence.LostAt = at;
        Add(new(at, presence.StoppingAt is null ? $"Server {server} was lost." : $"Server {server} was shut down."));
    }

    private void MarkBack(int server, DateTimeOffset at)
    {
        var presence = Of(server);
        if (presence.LostAt is not null)
        {
            Add(new(at, $"Server {server} is back."));
            presence.BackAt = at;
        }
        (presence.LostAt, presence.DisconnectedAt, presence.StoppingAt) = (null, null, null);
    }

    private void Add(EnsembleEvent entry)
    {
        var events = Events.Insert(Events.Count(other => other.At > entry.At), entry);
        Events = events.Count > MaxEvents ? events.RemoveAt(MaxEvents) : events;
    }

    private Presence Of(int server) =>
        _servers.TryGetValue(server, out var known) ? known : _servers[server] = new Presence();

    private static IEnumerable<int> Ids(EnsembleState state) => state.Servers.Select(static server => server.Id);

    /// <summary>What is known, and what has been listed, about one server's availability.</summary>
    private sealed class Presence
    {
        public bool WasUp;
        public DateTimeOffset? StoppingAt, DisconnectedAt, LostAt, BackAt;
    }
}
