using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Text;

namespace Akka.Zab.Admin.Metrics;

/// <summary>
/// Listens to a member and to .NET's runtime, and writes what it has heard in Prometheus' text format. OpenTelemetry's own
/// exporter has no summaries, which ZooKeeper's dashboards ask for. It hears a member from its start on if it is made first.
/// </summary>
internal sealed class MetricsRegistry : IDisposable
{
    /// <summary>The type of the text.</summary>
    public const string ContentType = "text/plain; version=0.0.4; charset=utf-8";

    const string Runtime = "System.Runtime";

    readonly ConcurrentDictionary<Instrument, Family> _families = new();
    readonly MeterListener _listener = new();
    readonly Lock _writing = new();

    /// <param name="server">The member's id.</param>
    public MetricsRegistry(int server)
    {
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (!IsWanted(instrument.Meter, server)) return;
            listener.EnableMeasurementEvents(instrument, _families.GetOrAdd(instrument, static heard => new Family(heard)));
        };
        _listener.MeasurementsCompleted = (instrument, _) => _families.TryRemove(instrument, out var _);
        _listener.SetMeasurementEventCallback<double>(static (_, value, tags, family) => ((Family)family!).Record(value, tags));
        _listener.SetMeasurementEventCallback<long>(static (_, value, tags, family) => ((Family)family!).Record(value, tags));
        _listener.SetMeasurementEventCallback<int>(static (_, value, tags, family) => ((Family)family!).Record(value, tags));
        _listener.Start();
    }

    /// <summary>Everything, as it is now. Waits for the member.</summary>
    public string Write()
    {
        lock (_writing)
        {
            Observe();
            var text = new StringBuilder(32 * 1024);
            foreach (var family in _families.Values.OrderBy(static family => family.Name, StringComparer.Ordinal)) family.Write(text);
            return text.ToString();
        }
    }

    /// <summary>Tells every figure that ZooKeeper has, too, as its command <c>monitor</c> does. Waits for the member.</summary>
    public void Tell(Action<string, double> tell)
    {
        lock (_writing)
        {
            Observe();
            foreach (var family in _families.Values.OrderBy(static family => family.Name, StringComparer.Ordinal)) family.Tell(tell);
        }
    }

    void Observe()
    {
        foreach (var family in _families.Values) family.Forget();
        try
        {
            _listener.RecordObservableInstruments();
        }
        catch (AggregateException)
        {
            // What cannot be read at the moment, such as what has just ended, is left out.
        }
    }

    /// <summary>How many measurements of these summaries there were of each size since they were last asked for.</summary>
    /// <param name="names">The names, as Prometheus has them.</param>
    public int[] TakeLatest(params ReadOnlySpan<string> names)
    {
        int[] all = [];
        foreach (var family in _families.Values)
        {
            if (!names.Contains(family.Name) || family.TakeLatest() is not { } counts) continue;
            for (var i = 0; i < all.Length; i++) counts[i] += all[i];
            all = counts;
        }
        return all;
    }

    public void Dispose() => _listener.Dispose();

    static bool IsWanted(Meter meter, int server) =>
        meter.Name == Runtime
        || (meter.Name == ZabMetrics.MeterName && meter.Tags?.Any(tag => tag.Value is int id && id == server) == true);
}
