namespace Akka.Zab.Client;

/// <summary>
/// The metrics and traces of <see cref="ZabClient"/> and the recipes. Pass these names to OpenTelemetry's
/// <c>AddMeter</c> and <c>AddSource</c>, or to a <c>MeterListener</c> and an <c>ActivityListener</c>. Names and
/// attributes follow OpenTelemetry's semantic conventions for database clients, version 1.36.0; those without a
/// convention start with <c>zab.</c>. Without a listener, nothing is measured or allocated.
/// </summary>
/// <remarks>
/// <list type="table">
/// <listheader><term>Metric</term><description>What it is</description></listheader>
/// <item><term><c>db.client.operation.duration</c></term><description>
/// Histogram, seconds: call duration, including any wait for a connection. Attributes: <c>db.operation.name</c>;
/// <c>error.type</c> and <c>db.response.status_code</c> (the name of a <see cref="ZabError"/>, or <c>cancelled</c>);
/// <c>server.address</c> and <c>server.port</c>.
/// </description></item>
/// <item><term><c>zab.client.operation.active</c></term><description>
/// Up-down counter: calls in flight, by <c>db.operation.name</c>.
/// </description></item>
/// <item><term><c>zab.client.operation.retries</c></term><description>
/// Counter: calls retried after a connection loss, by <c>db.operation.name</c>.
/// </description></item>
/// <item><term><c>db.client.connection.count</c></term><description>
/// Up-down counter: open clients, by <c>db.client.connection.state</c>: <c>connected</c>,
/// <c>connected read-only</c> or <c>disconnected</c>.
/// </description></item>
/// <item><term><c>zab.client.connection.changes</c></term><description>
/// Counter: connection state changes, by the new state: <c>connected</c>, <c>disconnected</c>, <c>expired</c>,
/// <c>closed</c>, <c>connected read-only</c>.
/// </description></item>
/// <item><term><c>zab.client.connection.interruption.duration</c></term><description>
/// Histogram, seconds: how long a client was disconnected; has <c>error.type</c> if the session ended. Its count is the
/// number of reconnects.
/// </description></item>
/// <item><term><c>zab.client.watch.events</c></term><description>
/// Counter: watch events received, by <c>zab.watch.event.type</c>.</description></item>
/// <item><term><c>zab.client.hold.count</c></term><description>
/// Up-down counter: locks, permits and leaderships currently held, by <c>zab.recipe</c>.
/// </description></item>
/// <item><term><c>zab.client.hold.losses</c></term><description>
/// Counter: holds that were lost before they were released, by <c>zab.recipe</c>.
/// </description></item>
/// <item><term><c>zab.client.hold.wait.duration</c></term><description>
/// Histogram, seconds: time spent waiting to acquire a hold, by <c>zab.recipe</c>; has <c>error.type</c> if it was not
/// acquired: <c>busy</c>, <c>cancelled</c> or the name of a <see cref="ZabError"/>.
/// </description></item>
/// <item><term><c>zab.client.work.active</c></term><description>
/// Up-down counter: work that runs in this host. All work metrics have <c>zab.path</c> and <c>zab.recipe</c>:
/// <c>election</c>, <c>partition</c> or <c>job</c>.
/// </description></item>
/// <item><term><c>zab.client.work.overdue</c></term><description>
/// Up-down counter: jobs that still run when the next is due, and work that still runs 10 s after its cancellation.
/// </description></item>
/// <item><term><c>zab.client.work.runs</c></term><description>
/// Counter: ended work, by <c>zab.work.outcome</c>: <c>failed</c>, <c>stopped</c>, and for jobs <c>succeeded</c> or
/// <c>abandoned</c>.
/// </description></item>
/// </list>
/// <para>
/// All but the work metrics have <c>db.system.name</c> (<c>akka.zab</c> over Akka.Remote, <c>zookeeper</c> over
/// ZooKeeper's protocol) and, with a chroot, <c>db.namespace</c>.
/// </para>
/// <para>
/// Each call is a span of kind <c>CLIENT</c>, named after its operation and the chroot, with the metric's attributes
/// and <c>zab.path</c>. A retry adds a <c>retry</c> event to the span. Waiting for a hold is a span named after the
/// recipe, with the recipe's calls as children.
/// </para>
/// </remarks>
public static class ZabTelemetry
{
    /// <summary>The name of the meter.</summary>
    public const string MeterName = "Akka.Zab.Client";

    /// <summary>The name of the activity source.</summary>
    public const string ActivitySourceName = "Akka.Zab.Client";

    /// <summary>The version of the semantic conventions that names and attributes follow.</summary>
    public const string SchemaUrl = "https://opentelemetry.io/schemas/1.36.0";
}
