using System.Text;
using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Zab.Client;

namespace Akka.Zab.Hosting;

/// <summary>
/// Reports this node's cluster to the servers, and downs the node if they answer that another one is the application's.
/// It also logs why the cluster has no server. One that was dialled by a wrong address answers with its own, as UTF-8.
/// </summary>
internal sealed class SeedCheckActor : ReceiveActor, IWithTimers
{
    /// <summary>The checks between two log entries, and before the first warning that has no known cause.</summary>
    private const int ChecksPerReport = 15;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(Context.System);
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly HashSet<Address> _reported = [];
    private readonly HashSet<Address> _servers = SeedNodeSettings.ServersOf(Context.System.Settings.Config);
    private int _checks;
    private int _answeredChecks;
    private bool _isAnswered;

    public SeedCheckActor()
    {
        Receive<Tick>(_ => Check());
        Receive<ActorIdentity>(_ => OnAnswered());
        Receive<byte[]>(answer => OnText(Encoding.UTF8.GetString(answer)));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>The error for a server whose actor system has another name than the application's.</summary>
    public static string NameMismatch(Address server, string systemName) =>
        $"The actor system \"{systemName}\" cannot join the seed node {server}, whose actor system is called \"{server.System}\". "
        + $"Set akka.zab.system-name = {systemName} on every server.";

    protected override void PreStart() => Timers.StartPeriodicTimer(nameof(Tick), new Tick(), TimeSpan.Zero, Interval);

    private void Check()
    {
        var members = _cluster.State.Members;
        if (_cluster.IsTerminated || _servers.Count == 0) return;
        // Servers of 0.4 do not answer this. They take any report to mean that the cluster has no server.
        foreach (var seed in _servers) Context.ActorSelection($"{seed}/user").Tell(new Identify(null));
        if (members.Any(member => member.IsServer() || _servers.Contains(member.Address)))
        {
            (_checks, _answeredChecks, _isAnswered) = (0, 0, false);
            return;
        }
        (_answeredChecks, _isAnswered) = (_isAnswered ? _answeredChecks + 1 : 0, false);
        if (++_checks % ChecksPerReport == 0)
        {
            if (_reported.Count == 0) Warn(hasJoined: !members.IsEmpty);
            _reported.Clear();
        }
        foreach (var seed in _servers) Report(seed);
    }

    private void OnAnswered()
    {
        _isAnswered = true;
        if (_checks == 0) Report(Sender.Path.Address);
    }

    private void Report(Address server)
    {
        if (_cluster.SelfMember.Status != MemberStatus.Up || !_servers.Contains(server)) return;
        var state = _cluster.State;
        var uids = state.Members.Where(ClusterMembers.IsActive)
            .ToLookup(ClusterMembers.IsApplication, static member => member.UniqueAddress.Uid);
        var isResolving = state.Unreachable.Any(static member => member.IsApplication() && member.IsActive());
        var report = new ClusterReport([.. uids[false]], isResolving ? [] : [.. uids[true]]);
        Context.ActorSelection($"{server}{ClusterNames.Applications}").Tell(report.ToBytes());
    }

    private void OnText(string text)
    {
        if (text != ClusterReport.Superseded)
        {
            OnCorrection(text);
        }
        else if (_servers.Contains(Sender.Path.Address) && _cluster.SelfMember.Status == MemberStatus.Up)
        {
            _log.Error(
                "This node downs itself, because it is in a second cluster of the application, as after a partition or "
                + "a long pause. The servers have recorded the other one. Restart this node to join it.");
            _cluster.Down(_cluster.SelfAddress);
            Context.Stop(Self);
        }
    }

    private void Warn(bool hasJoined)
    {
        if (!hasJoined)
        {
            _log.Warning(
                "This node has not joined the cluster of {0} after {1} s. Check that the servers have a leader, that these are their "
                + "Akka.Remote ports, that they can reach {2}, that they have akka.zab.system-name = {3}, and that "
                + "both sides or neither use TLS, with a CA that the other side trusts.",
                string.Join(", ", _servers), _checks * Interval.TotalSeconds, _cluster.SelfAddress,
                Context.System.Name);
        }
        else if (_answeredChecks >= ChecksPerReport)
        {
            _log.Warning(
                "The servers are reachable, but none of them is in this node's cluster. Either they cannot reach all "
                + "of its nodes, or they are in a second cluster. Their logs say which.");
        }
    }

    private void OnCorrection(string text)
    {
        if (!SettingsReader.IsAddress(text, out var server) || !_reported.Add(server)) return;
        _log.Error("{0}", server.System != Context.System.Name
            ? NameMismatch(server, Context.System.Name)
            : $"A seed node calls itself {server}, and Akka.Remote accepts no other name for it. Write {server.Host}:{server.Port} in WithZabSeedNodes.");
    }

    /// <summary>Triggers the next check.</summary>
    private sealed record Tick;
}
