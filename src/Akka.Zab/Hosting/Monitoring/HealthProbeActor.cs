using Akka.Actor;
using Akka.Cluster;
using Akka.Zab.Protocol;

namespace Akka.Zab.Hosting;

/// <summary><c>/system/zab/standing</c>: answers health probes from the other servers.</summary>
/// <remarks>
/// A server that plans a restart withdraws first, and probes the others afterwards. If two do so at once, at least one sees that
/// the other has withdrawn, so they never restart together.
/// </remarks>
internal sealed class HealthProbeActor : ReceiveActor
{
    private readonly Cluster.Cluster? _cluster =
        ((ExtendedActorSystem)Context.System).Provider is IClusterActorRefProvider ? Cluster.Cluster.Get(Context.System) : null;

    private Func<Cluster.Member, bool> _hears = static _ => true;
    private bool _serving;
    private bool _withdrawn;

    public HealthProbeActor(IActorRef peer, Func<PeerStatus, string> describe, Action<Address> onProbe)
    {
        // The braces keep a false result from meaning that the message was unhandled.
        Receive<ServingChanged>(changed => { _serving = changed.Serving; });
        Receive<Withdraw>(_ => { _withdrawn = true; });
        Receive<Stay>(_ => { _withdrawn = false; });
        Receive<Hearing>(hearing => _hears = hearing.Hears);
        Receive<HealthProbe>(asked =>
        {
            onProbe(Sender.Path.Address);
            // A server whose journal is stalled cannot take the place of one that restarts.
            var report = Describe(asked.Node);
            _ = JournalStall.AskStatusAsync(peer).PipeTo(Sender, Self, status => report with
            {
                Serves = report.Serves && status?.JournalStalledFor is null,
                State = status is null ? null : describe(status),
            });
        });
    }

    /// <param name="peer">This server's peer.</param>
    /// <param name="describe">Returns this server's state, which each report includes. Any thread may call it.</param>
    /// <param name="onProbe">Gets the sender's address of each probe.</param>
    public static Props Props(IActorRef peer, Func<PeerStatus, string> describe, Action<Address> onProbe) =>
        Actor.Props.Create(() => new HealthProbeActor(peer, describe, onProbe));

    /// <summary>Probes members. Those that do not reply in time are left out of the result.</summary>
    /// <param name="system">The actor system of the member that asks.</param>
    /// <param name="members">The members to probe.</param>
    /// <param name="node">The uid of the node in question; 0 for none.</param>
    /// <param name="timeout">The timeout of each probe.</param>
    public static async Task<Dictionary<int, HealthReport>> AskAsync(
        ActorSystem system, IEnumerable<Protocol.Member> members, int node, TimeSpan timeout)
    {
        var answers = await Task.WhenAll(members.Select(async member =>
            (member.Id,
                Answer: await AskAsync(system, AddressOf(member, system), node, timeout).ConfigureAwait(false))))
            .ConfigureAwait(false);
        return answers.Where(answer => answer.Answer is not null).ToDictionary(answer => answer.Id, answer => answer.Answer!);
    }

    /// <summary>Probes one server; returns null if it does not reply in time.</summary>
    public static async Task<HealthReport?> AskAsync(ActorSystem system, Address server, int node, TimeSpan timeout)
    {
        try
        {
            var target = system.ActorSelection($"{server}/user/zab/{PublicPaths.HealthProbe}");
            return await target.Ask<HealthReport>(new HealthProbe(node), timeout).ConfigureAwait(false);
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }

    /// <summary>The address of another member's actor system.</summary>
    public static Address AddressOf(Protocol.Member member, ActorSystem system)
    {
        var own = ((ExtendedActorSystem)system).Provider.DefaultAddress;
        return new Address(own.Protocol, own.System, Client.Remoting.SocketTransport.HostOf(member.Host), member.Port);
    }

    private HealthReport Describe(int node)
    {
        var nodes = _cluster is null or { IsTerminated: true } ? []
            : _cluster.State.Members.Where(member => member.Status is not (MemberStatus.Down or MemberStatus.Removed))
                .Where(_hears).Select(member => member.UniqueAddress.Uid).ToArray();
        return new HealthReport(
            _serving && !_withdrawn, nodes.Contains(_cluster?.SelfUniqueAddress.Uid ?? 0), nodes.Contains(node));
    }

    /// <summary>From this process: report this server as unavailable from now on.</summary>
    internal sealed record Withdraw;

    /// <summary>From this process: report a node only while it answers this server's heartbeats.</summary>
    internal sealed record Hearing(Func<Cluster.Member, bool> Hears) : INoSerializationVerificationNeeded;

    /// <summary>From this process: cancel the withdrawal.</summary>
    internal sealed record Stay;
}
