using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Zab.Client;
using Akka.Zab.Client.Transport;

namespace Akka.Zab.Hosting;

/// <summary>
/// Asks the ensemble for the seed nodes, unless the settings list them, and joins them. Until the node has joined, it
/// logs the cause that it finds.
/// </summary>
internal sealed class SeedJoinActor : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    // A probe leaves a warning in the server's log, so a node that is merely starting sends none.
    private static readonly TimeSpan ProbePause = TimeSpan.FromSeconds(10);

    // A server that does not know the request closes the connection, which the whole host shares.
    private static readonly TimeSpan LongInterval = TimeSpan.FromSeconds(30);

    private readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(Context.System);
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly KnownServers _servers = KnownServers.Of(Context.System.Settings);
    private readonly bool _asks = Context.System.Settings.Config.GetBoolean(ClusterNames.AsksServersKey);
    private readonly HashSet<JoinCause> _logged = [];
    private JoinCause? _suspected;

    public SeedJoinActor()
    {
        Receive<Ask>(_ => AskIfNeeded());
        Receive<Answered>(answer => OnAnswered(answer.Servers));
        Receive<Failed>(OnFailed);
        Receive<Probe>(_ => ProbeUnlessJoined());
        Receive<Probed>(OnProbed);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private bool HasJoined => _cluster.IsTerminated || !_cluster.State.Members.IsEmpty;

    protected override void PreStart()
    {
        if (_asks) Self.Tell(new Ask());
        After(ProbePause, new Probe());
    }

    private static async Task<object> AskAsync(ActorSystem system)
    {
        if (ZabClientSettings.Of(system) is { OverTheWire: false } overAkka)
            return new Answered([.. overAkka.Servers.Select(Address.Parse)]);
        var zab = await SharedClients.Get(system).SessionsOf(Config.Empty).GetAsync().ConfigureAwait(false);
        return await zab.CallAsync(new GetSeedNodes(), CancellationToken.None).ConfigureAwait(false) switch
        {
            PieceReply reply => new Answered(GetSeedNodes.AddressesIn(reply)),
            ErrorReply { Error: ZabError.Unimplemented } => new Failed(JoinProblem.ZooKeeperServer),
            _ => new Failed(null),
        };
    }

    // Without an answer from the ensemble, only its client ports are known.
    private static async Task<JoinProblem?> FindProblemAsync(ActorSystem system, Address[] seeds, Address self)
    {
        if (seeds.Length > 0)
        {
            var probes = seeds.Select(seed => SeedProbe.RunAsync(system, seed));
            return JoinProblem.OfProbes(await Task.WhenAll(probes).ConfigureAwait(false), self);
        }
        if (ZabClientSettings.Of(system) is not { OverTheWire: true, Options.Tls: null } plain
            || SharedClients.Get(system).SessionsOf(Config.Empty).Last is not null)
        {
            return null;
        }
        var ports = plain.Servers.Select(ConnectString.ParseServer)
            .Select(port => SeedProbe.DetectTlsAsync(self.WithHost(port.Host).WithPort(port.Port)));
        return JoinProblem.OfClientPorts(await Task.WhenAll(ports).ConfigureAwait(false));
    }

    // A member asks again only if the cluster's servers differ from the answer, as after a change of the membership.
    private void AskIfNeeded()
    {
        var inCluster = _cluster.State.Members.Where(ClusterMembers.IsServer).Select(static member => member.Address);
        if (_cluster.IsTerminated) return;
        if (HasJoined && _servers.Addresses.SetEquals(inCluster)) After(LongInterval, new Ask());
        else AskAsync(Context.System).PipeTo(Self, failure: static e => new Failed(JoinProblem.OfSession(e)));
    }

    private void OnAnswered(Address[] servers)
    {
        After(HasJoined ? LongInterval : Interval, new Ask());
        if (JoinProblem.OfAnswer(servers, _cluster.SelfAddress) is { } problem)
        {
            Log(problem);
        }
        else if (!_servers.Addresses.SetEquals(servers))
        {
            _servers.Addresses = [.. servers];
            if (!HasJoined) _cluster.JoinSeedNodes(servers.Union(_cluster.Settings.SeedNodes));
        }
    }

    private void OnFailed(Failed failed)
    {
        After(HasJoined || failed.Problem == JoinProblem.ZooKeeperServer ? LongInterval : Interval, new Ask());
        // A failure to connect adds nothing to a cause that a probe has found.
        if (failed.Problem is { } problem && !(problem.Cause == JoinCause.NoSession && _logged.Count > 0)) Log(problem);
    }

    private void ProbeUnlessJoined()
    {
        if (HasJoined) return;
        FindProblemAsync(Context.System, [.. _servers.Addresses], _cluster.SelfAddress)
            .PipeTo(Self, success: static problem => new Probed(problem), failure: static _ => new Probed(null));
    }

    // A server that is stopping also closes connections, so a cause must show twice.
    private void OnProbed(Probed probed)
    {
        var problem = probed.Problem;
        var isNew = problem is not null && problem.Cause != _suspected;
        if (problem is not null && !isNew) Log(problem);
        _suspected = problem?.Cause;
        After(isNew ? Interval : LongInterval, new Probe());
    }

    private void Log(JoinProblem problem)
    {
        if (!HasJoined && _logged.Add(problem.Cause))
            _log.Warning("This node cannot join its cluster, and keeps trying. {0}", problem.Text);
    }

    private void After(TimeSpan delay, object message) => Timers.StartSingleTimer(message, message, delay);

    /// <summary>
    /// Starts the actor with the actor system, because the application's start-up code may wait for the cluster.
    /// </summary>
    internal sealed class Provider : ExtensionIdProvider<Provider>, IExtension
    {
        public override Provider CreateExtension(ExtendedActorSystem system)
        {
            if (SeedNodeSettings.JoinsServers(system.Settings.Config))
                system.SystemActorOf(Props.Create(static () => new SeedJoinActor()), "zab-seed-join");
            return this;
        }
    }

    private sealed record Ask : INoSerializationVerificationNeeded;

    private sealed record Answered(Address[] Servers) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    /// <param name="Problem">Null if only the connection was lost.</param>
    private sealed record Failed(JoinProblem? Problem) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    private sealed record Probe : INoSerializationVerificationNeeded;

    private sealed record Probed(JoinProblem? Problem) : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}
