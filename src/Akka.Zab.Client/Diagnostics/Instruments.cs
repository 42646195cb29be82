using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace Akka.Zab.Client.Diagnostics;

/// <summary>The instruments of <see cref="ZabTelemetry"/>, shared by all clients of the process.</summary>
internal static class Instruments
{
    // The boundaries that the semantic conventions ask for, and two below them: a read takes less than 0.1 ms here.
    private static readonly InstrumentAdvice<double> Seconds = new()
    {
        HistogramBucketBoundaries = [0.0001, 0.0005, 0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10],
    };

    private static readonly InstrumentAdvice<double> LongSeconds = new()
    {
        HistogramBucketBoundaries = [0.001, 0.01, 0.1, 0.5, 1, 5, 10, 30, 60, 300, 1800],
    };

    private static readonly Meter Meter = new(new MeterOptions(ZabTelemetry.MeterName)
    {
        Version = typeof(Instruments).Assembly.GetName().Version?.ToString(3),
        TelemetrySchemaUrl = ZabTelemetry.SchemaUrl,
    });

    public static readonly ActivitySource Spans = new(new ActivitySourceOptions(ZabTelemetry.ActivitySourceName)
    {
        Version = Meter.Version,
        TelemetrySchemaUrl = ZabTelemetry.SchemaUrl,
    });

    public static readonly Histogram<double> OperationDuration = Meter.CreateHistogram(
        "db.client.operation.duration", "s",
        "Time from a call to its result, including any wait for a connection, by db.operation.name and server. A "
        + "failure has error.type: a ZabError, or cancelled.",
        tags: null, Seconds);

    public static readonly UpDownCounter<long> ActiveOperations = Meter.CreateUpDownCounter<long>(
        "zab.client.operation.active", "{operation}", "Calls in flight, by db.operation.name.");

    public static readonly Counter<long> Retries = Meter.CreateCounter<long>(
        "zab.client.operation.retries", "{retry}", "Calls retried after a connection loss, by db.operation.name.");

    public static readonly Counter<long> ConnectionChanges = Meter.CreateCounter<long>(
        "zab.client.connection.changes", "{change}",
        "Connection state changes, by the new db.client.connection.state: connected, connected read-only, "
        + "disconnected, expired or closed.");

    public static readonly Histogram<double> Interruptions = Meter.CreateHistogram(
        "zab.client.connection.interruption.duration", "s",
        "Time without a connection, after having had one. It has error.type if the session ended.",
        tags: null, LongSeconds);

    public static readonly Counter<long> WatchEvents = Meter.CreateCounter<long>(
        "zab.client.watch.events", "{event}", "Watch events received, by zab.watch.event.type.");

    public static readonly UpDownCounter<long> Holds = Meter.CreateUpDownCounter<long>(
        "zab.client.hold.count", "{hold}", "Locks, permits and leaderships currently held, by zab.recipe.");

    public static readonly Counter<long> HoldLosses = Meter.CreateCounter<long>(
        "zab.client.hold.losses", "{hold}",
        "Locks, permits and leaderships lost before they were released, by zab.recipe.");

    public static readonly Histogram<double> HoldWaits = Meter.CreateHistogram(
        "zab.client.hold.wait.duration", "s",
        "Time to acquire a lock, permit or leadership, by zab.recipe. A failure has error.type: busy, cancelled or "
        + "a ZabError.",
        tags: null, LongSeconds);

    public static readonly UpDownCounter<long> ActiveWork = Meter.CreateUpDownCounter<long>(
        "zab.client.work.active", "{run}",
        "Running leader services, partitions and jobs, by zab.recipe (election, partition or job) and zab.path.");

    public static readonly UpDownCounter<long> OverdueWork = Meter.CreateUpDownCounter<long>(
        "zab.client.work.overdue", "{deadline}",
        "Jobs that still run when the next occurrence is due, plus work that still runs 10 s after its "
        + "cancellation, by zab.recipe and zab.path.");

    public static readonly Counter<long> WorkRuns = Meter.CreateCounter<long>(
        "zab.client.work.runs", "{run}",
        "Ended runs of leader services, partitions and jobs, by zab.recipe, zab.path and zab.work.outcome: failed, "
        + "stopped, and for jobs succeeded or abandoned.");

    static Instruments() => Meter.CreateObservableUpDownCounter(
        "db.client.connection.count", ClientTelemetry.CountConnections, "{connection}",
        "Open clients, by db.client.connection.state: connected, connected read-only or disconnected.");
}
