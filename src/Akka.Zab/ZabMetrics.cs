namespace Akka.Zab;

/// <summary>
/// The metrics of a member of the ensemble. Pass the name to OpenTelemetry's <c>AddMeter</c> or to a
/// <c>MeterListener</c>. Without a listener, nothing is measured.
/// </summary>
/// <remarks>
/// Each member has its own meter, with the attribute <c>zab.server.id</c>. Instruments that ZooKeeper also has use
/// ZooKeeper's names and units, without the prefix <c>zk_</c>, so existing dashboards and alert rules keep working. The
/// others start with <c>zab.</c>:
/// <list type="table">
/// <listheader><term>Metric</term><description>What it is</description></listheader>
/// <item><term><c>zab.fsync.duration</c></term><description>
/// Histogram, seconds: from submitting a batch to the journal until it is durable.
/// </description></item>
/// <item><term><c>zab.proposal.duration</c></term><description>
/// Histogram, seconds, on the leader: from proposing a batch until a quorum has acknowledged it.
/// </description></item>
/// <item><term><c>zab.commit.duration</c></term><description>
/// Histogram, seconds, on every server: from receiving a batch until learning that it is committed.
/// </description></item>
/// <item><term><c>zab.election.duration</c></term><description>
/// Histogram, seconds: from starting an election until following or leading.
/// </description></item>
/// <item><term><c>zab.snapshot.duration</c></term><description>
/// Histogram, seconds: the time to write a snapshot.
/// </description></item>
/// <item><term><c>zab.learner.lag</c></term><description>
/// Gauge, on the leader: transactions that a server's journal is behind the leader's history, by <c>learner</c>.
/// </description></item>
/// <item><term><c>zab.writes.waiting</c></term><description>
/// Gauge, on the leader: writes waiting to be proposed.
/// </description></item>
/// <item><term><c>zab.sessions.connected</c></term><description>
/// Gauge: clients of every kind that are connected to this server.</description></item>
/// <item><term><c>zab.serving</c>, <c>zab.leading</c></term><description>
/// Gauges: 1 if this server serves clients, or leads; otherwise 0.</description></item>
/// <item><term><c>zab.epoch</c></term><description>
/// Gauge: the current epoch of this server's history.
/// </description></item>
/// </list>
/// </remarks>
public static class ZabMetrics
{
    /// <summary>The name of the meters.</summary>
    public const string MeterName = "Akka.Zab";
}
