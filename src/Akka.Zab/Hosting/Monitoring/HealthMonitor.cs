using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Health;
using Akka.Zab.Metrics;
using Akka.Zab.Protocol;
using Akka.Zab.Replica;

namespace Akka.Zab.Hosting;

/// <summary>Surveys the ensemble from one member, on request and for its log.</summary>
internal sealed class HealthMonitor
{
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(5), AlertInterval = TimeSpan.FromSeconds(1);

    private readonly ExtendedActorSystem _system;
    private readonly ILoggingAdapter _log;
    private readonly bool _isInProcess;
    private volatile ServerProbes? _probes;
    private volatile Diagnosed? _last;

    public HealthMonitor(
        ExtendedActorSystem system, ZabSettings settings, MemberArchives archives, Func<bool> isOnlyWriter)
    {
        (_system, _log) = (system, Logging.GetLogger(system, nameof(Diagnosis)));
        _isInProcess = InProcessEnsembleSetup.Of(system) is not null;
        Local = new LocalHealth(system, settings, archives, Pauses, isOnlyWriter);
    }

    public PauseMonitor Pauses { get; } = new(TimeProvider.System);

    public LocalHealth Local { get; }

    /// <summary>Returns the limits at which the client port refuses clients; null without that port.</summary>
    public Func<Task<ServerWarning[]>>? PortWarnings { get; set; }

    /// <summary>Returns this server's state, and then those of the members that answer it.</summary>
    public async Task<ServerState[]> SurveyAsync(PeerStatus peer)
    {
        var others = _probes is { } probes ? await probes.AskAsync(peer).ConfigureAwait(false) : [];
        return [Describe(peer), .. others];
    }

    /// <summary>Returns this server's state as it is sent to the others.</summary>
    public string StateText(PeerStatus peer) => ServerStateText.Of(Describe(peer));

    /// <summary>Surveys the ensemble, and returns the diagnosis.</summary>
    /// <param name="peer">This server's status.</param>
    /// <param name="mayReuse">True to accept the latest diagnosis, unless an election has outdated it.</param>
    public async Task<Diagnosis> DiagnoseAsync(PeerStatus peer, bool mayReuse)
    {
        if (mayReuse && _last is { } last && (last.Epoch, last.Serving) == (peer.Epoch, peer.Serving))
            return last.Diagnosis;
        var diagnosis = Diagnosis.Of(await SurveyAsync(peer).ConfigureAwait(false));
        _last = new Diagnosed(diagnosis, peer.Epoch, peer.Serving);
        return diagnosis;
    }

    /// <summary>Logs the diagnosis until the member stops.</summary>
    public async Task RunAsync(Task<MemberActors> started, Task stopped)
    {
        using var pauses = Pauses;
        try
        {
            var actors = await started.ConfigureAwait(false);
            // The TestKit's servers have no addresses to probe.
            await (_isInProcess ? stopped : WatchAsync(actors, stopped)).ConfigureAwait(false);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // An actor system that terminates refuses new actors and timers.
            await stopped.WaitAsync(IdleInterval).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!stopped.IsCompleted) _log.Error(e, "This server no longer logs its diagnosis of the ensemble.");
        }
    }

    /// <summary>Repeats a check until the member stops, also after it has failed.</summary>
    /// <param name="check">Returns the time until the next check.</param>
    /// <param name="stopped">Completes when the member has stopped.</param>
    /// <param name="log">Receives the failures.</param>
    /// <param name="time">The clock.</param>
    public static async Task RepeatAsync(Func<Task<TimeSpan>> check, Task stopped, LimitedLog log, TimeProvider time)
    {
        Exception? failure = null;
        for (var interval = AlertInterval; ;)
        {
            if (await Task.WhenAny(stopped, Task.Delay(interval, time)).ConfigureAwait(false) == stopped) return;
            // A failure is logged only now, because an actor system that terminates causes them too.
            if (failure is not null)
                log.Write(LogLevel.ErrorLevel, "failure", "The diagnosis has failed, and is repeated.", failure);
            try
            {
                (interval, failure) = (await check().ConfigureAwait(false), null);
            }
            catch (Exception e)
            {
                (interval, failure) = (IdleInterval, e);
            }
        }
    }

    private async Task WatchAsync(MemberActors actors, Task stopped)
    {
        Local.Peers = actors.Directory;
        _probes = new ServerProbes(_system, actors.Directory, Pauses);
        _system.SystemActorOf(_probes.ListenerProps, "zab-contacts");
        var warnings = new LimitedLog(_log, TimeProvider.System);
        var findings = new DiagnosisLog(warnings);
        PauseMonitor.Pause? logged = null;
        Local.ReadDisk();
        await RepeatAsync(CheckAsync, stopped, warnings, TimeProvider.System).ConfigureAwait(false);

        async Task<TimeSpan> CheckAsync()
        {
            Local.ReadDisk();
            if (Local.LastPause is { } pause && pause != logged) warnings.Warn("pause", Explain(logged = pause));
            if (await JournalStall.AskStatusAsync(actors.Peer).ConfigureAwait(false) is not { } peer)
                return AlertInterval;
            var diagnosis = await DiagnoseAsync(peer, mayReuse: false).ConfigureAwait(false);
            findings.Update(diagnosis, Pauses.Awake);
            await ReadLimitsAsync(actors.Replica).ConfigureAwait(false);
            var isWell = diagnosis.CanWrite == true && !diagnosis.Findings.Any(static one => one.ConcernsQuorum);
            return isWell ? IdleInterval : AlertInterval;
        }
    }

    private async Task ReadLimitsAsync(IActorRef replica)
    {
        try
        {
            var status = await replica.Ask<ReplicaStatus>(new GetReplicaStatus(), AlertInterval).ConfigureAwait(false);
            var port = PortWarnings is { } ask ? await ask().ConfigureAwait(false) : [];
            Local.OnLimits([.. ReplicaWarnings.Of(status), .. port]);
        }
        catch (AskTimeoutException)
        {
            // A busy replica keeps its previous warnings.
        }
    }

    private ServerState Describe(PeerStatus peer) =>
        _probes is { } probes ? Local.Describe(peer) with { Contacts = probes.Contacts() } : Local.Describe(peer);

    private static string Explain(PauseMonitor.Pause pause) =>
        $"This process was paused for {Display.Duration(pause.Length)}" + (pause.InGc > pause.Length / 2
            ? ", mostly by the garbage collector. Check its memory limit, and whether the machine swaps."
            : ". Check for a frozen VM or container, a CPU limit, swapping or a debugger.");

    private sealed record Diagnosed(Diagnosis Diagnosis, int Epoch, bool Serving);
}
