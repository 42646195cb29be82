using System.Text;
using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Zab.Client;

namespace Akka.Zab.Hosting;

/// <summary>
/// Logs why this node's cluster has none of its seed nodes. It sends them <see cref="Identify"/>; a server that was dialled by a wrong
/// address answers with its own, as UTF-8. A node that is up also tells the servers that its cluster lacks them, so
/// that they rejoin.
/// </summary>
internal sealed class SeedCheckActor : ReceiveActor, IWithTimers
{
    /// <summary>The checks between two log entries, and before the first warning that has no known cause.</summary>
    private const int ChecksPerReport = 15;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(Context.System);
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly HashSet<Address> _reported = [];
    private int _checks;
    private int _answeredChecks;
    private bool _isAnswered;

    public SeedCheckActor()
    {
        Receive<Tick>(_ => Check());
        Receive<ActorIdentity>(_ => _isAnswered = true);
        Receive<byte[]>(answer => OnCorrection(Encoding.UTF8.GetString(answer)));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private IEnumerable<Address> Seeds => _cluster.Settings.SeedNodes;

    /// <summary>The error for a server whose actor system has another name than the application's.</summary>
    public static string NameMismatch(Address server, string systemName) =>
        $"The actor system \"{systemName}\" cannot join the seed node {server}, whose actor system is called \"{server.System}\". "
        + $"Set akka.zab.system-name = {systemName} on every server.";

    protected override void PreStart() => Timers.StartPeriodicTimer(nameof(Tick), new Tick(), TimeSpan.Zero, Interval);

    private void Check()
    {
        var members = _cluster.State.Members;
        if (_cluster.IsTerminated || members.Any(member => member.HasRole(ClusterNames.ServerRole) || Seeds.Contains(member.Address)))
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
        foreach (var seed in Seeds) Context.ActorSelection(new RootActorPath(seed) / "user").Tell(new Identify(null), Self);
        if (_cluster.SelfMember.Status != MemberStatus.Up) return;
        foreach (var seed in Seeds) Context.ActorSelection($"{seed}{ClusterNames.Applications}").Tell(new byte[1]);
    }

    private void Warn(bool hasJoined)
    {
        if (!hasJoined)
        {
            _log.Warning(
                "This node has not joined the cluster of {0} after {1} s. Check that the servers have a leader, that these are their "
                + "Akka.Remote ports, that they can reach {2}, that they have akka.zab.system-name = {3}, and that "
                + "both sides or neither use TLS, with a CA that the other side trusts.",
                string.Join(", ", Seeds), _checks * Interval.TotalSeconds, _cluster.SelfAddress, Context.System.Name);
        }
        else if (_answeredChecks >= ChecksPerReport)
        {
            _log.Warning(
                "The servers are reachable, but none of them is in this node's cluster, so nodes that start now form a second cluster. "
                + "Restart the application's nodes that log this warning.");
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
