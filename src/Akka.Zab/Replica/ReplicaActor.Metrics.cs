using Akka.Event;
using Akka.Zab.Client;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Tree;

namespace Akka.Zab.Replica;

/// <summary>The replica's metrics and warnings about commits and watches.</summary>
internal sealed partial class ReplicaActor
{
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly LimitedLog _quotaLog = new(Context.GetLogger(), TimeProvider.System);

    /// <summary>
    /// Records the time since the leader validated a transaction, as measured by two machines' clocks.
    /// </summary>
    private void MeasureFrom(long time)
    {
        var latency = DateTimeOffset.UtcNow - DateTimeOffset.FromUnixTimeMilliseconds(time);
        if (latency >= TimeSpan.Zero) _metrics.Propagation.Record(latency);
    }

    private void MeasureWrite(Txn txn)
    {
        switch (txn)
        {
            case CreateTxn create:
                _metrics.BytesWritten.Add(create.Path, create.Data?.Length ?? 0);
                break;
            case SetDataTxn set:
                _metrics.BytesWritten.Add(set.Path, set.Data?.Length ?? 0);
                break;
            case MultiTxn multi:
                foreach (var part in multi.Parts) MeasureWrite(part);
                break;
        }
    }

    private void CountEvents()
    {
        foreach (var events in _fired.GroupBy(static fired => fired.Event.Type))
        {
            (events.Key switch
            {
                WatchEventType.NodeCreated => _metrics.CreatedWatches,
                WatchEventType.NodeDeleted => _metrics.DeletedWatches,
                WatchEventType.NodeDataChanged => _metrics.ChangedWatches,
                _ => _metrics.ChildrenWatches,
            }).Record(events.Count());
        }
    }

    private void WarnOfSize()
    {
        if (_sizeWarning.For(_tree.Footprint) is { } warning) _log.Warning("{0}", warning);
        if (_sequenceWarning.For(_tree) is { } overflow) _log.Warning("{0}", overflow);
    }

    private void WarnOfQuotas()
    {
        foreach (var usage in _overQuota)
        {
            var path = usage[..usage.LastIndexOf(" uses ", StringComparison.Ordinal)];
            _quotaLog.Warn(path, $"A quota is exceeded: {usage.ReplaceLineEndings("")}.");
        }
        _overQuota.Clear();
    }
}
