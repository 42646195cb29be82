using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using Akka.Zab.Admin;
using Akka.Zab.Admin.Metrics;
using Akka.Zab.Hosting;
using Akka.Zab.Protocol;
using Akka.Zab.ZooKeeper.Words;

namespace Akka.Zab.Pages.Ensemble;

/// <summary>
/// Keeps the last quarter of an hour of the ensemble. It looks every second while a page is open, otherwise every five.
/// </summary>
internal sealed class Recorder : IAsyncDisposable
{
    /// <summary>The name of the actor that answers <see cref="TellFigures"/>.</summary>
    const string Name = "zab-figures";

    const int MostHappenings = 50;

    static readonly TimeSpan _often = TimeSpan.FromSeconds(1);
    static readonly TimeSpan _patience = TimeSpan.FromSeconds(2);
    static readonly TimeSpan _glance = TimeSpan.FromMilliseconds(250);

    readonly PortContext _context;
    readonly OwnFigures _own;
    readonly IActorRef _actor;
    readonly CancellationTokenSource _stop = new();
    readonly SemaphoreSlim _wanted = new(0);
    readonly Task _running;

    // Only the loop writes these.
    readonly Dictionary<int, Task<ServerFigures?>> _asked = [];
    readonly Dictionary<int, (ServerFigures Figures, DateTimeOffset At)> _heard = [];
    readonly Dictionary<int, long> _requests = [];
    ImmutableHashSet<int> _silent = [];
    EnsembleState? _recorded;
    int _lastLeader;
    TimeSpan? _election;

    ImmutableList<Action> _lookers = [];

    public Recorder(PortContext context)
    {
        _context = context;
        _own = new OwnFigures(context);
        _actor = context.System.ActorOf(Props.Create(() => new Teller(_own)), Name);
        _running = Task.Run(RunAsync);
    }

    /// <summary>The ensemble as it is now; null before the first look.</summary>
    public EnsembleState? Now { get; private set; }

    /// <summary>What this server counts, such as its sessions; null before the first look.</summary>
    public ServerSnapshot? Server { get; private set; }

    /// <summary>The last quarter of an hour, the latest last.</summary>
    public ImmutableList<Moment> Moments { get; private set; } = [];

    /// <summary>What happened, the latest first.</summary>
    public ImmutableList<Happening> Happenings { get; private set; } = [];

    /// <summary>Looks every second from now on, and calls back after each time, until the result is disposed of.</summary>
    public IDisposable Look(Action changed)
    {
        ImmutableInterlocked.Update(ref _lookers, static (lookers, one) => lookers.Add(one), changed);
        _wanted.Release();
        return new Looker(this, changed);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(false);
        _context.System.Stop(_actor);
        _stop.Dispose();
        _wanted.Dispose();
    }

    async Task RunAsync()
    {
        try
        {
            while (true)
            {
                await TryLookAsync().ConfigureAwait(false);
                foreach (var looker in _lookers) looker();
                await _wanted.WaitAsync(_lookers.IsEmpty ? Timeline.Step : _often, _stop.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            // The port is closed.
        }
    }

    async Task TryLookAsync()
    {
        try
        {
            await LookAsync().ConfigureAwait(false);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            _context.Log.Warning(e, "The console misses a moment of the ensemble");
        }
    }

    async Task LookAsync()
    {
        var at = DateTimeOffset.UtcNow;
        var isDue = Moments.IsEmpty || at - Moments[^1].At >= Timeline.Step - _glance;
        if (isDue) _own.Measure();
        if (await _own.TellAsync().ConfigureAwait(false) is not var (self, server)) return;
        var ensemble = server.Peer.Ensemble;
        await AskOthersAsync(ensemble, self.Server).ConfigureAwait(false);
        var now = EnsembleState.Of(at, self, ensemble, _heard, _silent);
        Note(now);
        if (isDue) Record(now);
        (Server, Now) = (server, now);
    }

    /// <summary>Who answers quickly is heard in time for this look, others for the next one.</summary>
    async Task AskOthersAsync(Protocol.Ensemble ensemble, int self)
    {
        foreach (var member in ensemble.Members)
        {
            if (member.Id == self || member.Host.Length == 0 || _asked.ContainsKey(member.Id)) continue;
            _asked.Add(member.Id, AskAsync<ServerFigures>(member, new TellFigures(self)));
        }
        await Task.WhenAny(Task.WhenAll(_asked.Values), Task.Delay(_glance, _stop.Token)).ConfigureAwait(false);
        foreach (var (server, answer) in _asked.Where(static asked => asked.Value.IsCompleted).ToArray())
        {
            _asked.Remove(server);
            if (await answer.ConfigureAwait(false) is { } figures && figures.Server == server)
            {
                _heard[server] = (figures, DateTimeOffset.UtcNow);
                _silent = _silent.Remove(server);
            }
            else
            {
                _silent = _silent.Add(server);
            }
        }
    }

    /// <summary>Who is connected to which server; those that do not say it are left out.</summary>
    public async Task<IReadOnlyList<ServerClients>> ReadClientsAsync()
    {
        if (Server is not { Peer: var peer }) return [];
        var answers = await Task.WhenAll(peer.Ensemble.Members.Where(member => !_silent.Contains(member.Id)).Select(
            member => member.Id == peer.ServerId ? _own.TellClientsAsync() : AskAsync<ServerClients>(member, new TellClients(peer.ServerId))))
            .ConfigureAwait(false);
        return [.. answers.OfType<ServerClients>()];
    }

    async Task<T?> AskAsync<T>(Protocol.Member member, IServerMessage question) where T : class
    {
        try
        {
            var there = _context.System.ActorSelection($"{StandingActor.AddressOf(member, _context.System)}/user/{Name}");
            return await there.Ask<T>(question, _patience, _stop.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is AskTimeoutException or OperationCanceledException)
        {
            return null;
        }
    }

    void Note(EnsembleState now)
    {
        // Until the first leader is found, nobody is missed.
        if (Now is { } before && _lastLeader != 0)
        {
            _election = _own.TakeElection() ?? _election;
            foreach (var happening in Happening.Between(before, now, _lastLeader, _election)) Happenings = Happenings.Insert(0, happening);
            if (Happenings.Count > MostHappenings) Happenings = Happenings.RemoveRange(MostHappenings, Happenings.Count - MostHappenings);
        }
        if (now.Leader == 0) return;
        _lastLeader = now.Leader;
        _election = null;
    }

    void Record(EnsembleState now)
    {
        var (seconds, writes, requests) = (_recorded is { } last ? (now.At - last.At).TotalSeconds : 0, 0L, 0L);
        if (_recorded is { } before) writes = Writes(before, now);
        foreach (var server in now.Servers)
        {
            if (server is not { IsUp: true, Last: { } figures }) continue;
            if (_requests.TryGetValue(server.Id, out var until)) requests += Math.Max(0, figures.Requests - until);
            _requests[server.Id] = figures.Requests;
        }
        var gone = now.Gone.ToArray();
        Moments = Moments.Add(new Moment(
            now.At, now.Leader, now.Epoch, gone.Length == 0 ? "" : Heading.Named(gone), now.Up,
            seconds > 0 ? writes / seconds : 0, seconds > 0 ? requests / seconds : 0, _own.P99, _own.P50, _own.Flush));
        while (now.At - Moments[0].At > Timeline.Length) Moments = Moments.RemoveAt(0);
        _recorded = now;
    }

    /// <summary>Changes since then. In a new epoch their numbers begin anew.</summary>
    static long Writes(EnsembleState before, EnsembleState now)
    {
        var (then, until) = (before.Applied, now.Applied);
        // Before that the server had yet to read its own history.
        if (then == 0) return 0;
        return then >> 32 == until >> 32 ? until - then : until & uint.MaxValue;
    }

    sealed class Looker(Recorder recorder, Action changed) : IDisposable
    {
        public void Dispose() =>
            ImmutableInterlocked.Update(ref recorder._lookers, static (lookers, one) => lookers.Remove(one), changed);
    }

    /// <summary>Answers the other servers.</summary>
    sealed class Teller(OwnFigures own) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is TellFigures) _ = AnswerAsync(Sender);
            if (message is TellClients) _ = AnswerClientsAsync(Sender);
        }

        async Task AnswerClientsAsync(IActorRef asker)
        {
            if (await own.TellClientsAsync().ConfigureAwait(false) is { } clients) asker.Tell(clients, ActorRefs.NoSender);
        }

        async Task AnswerAsync(IActorRef asker)
        {
            if (await own.TellAsync().ConfigureAwait(false) is var (figures, _)) asker.Tell(figures, ActorRefs.NoSender);
        }
    }
}
