using Akka.Event;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Hosting;

/// <summary>Logs what the servers refuse of a node's evictions and permits, and keeps it for its health.</summary>
/// <param name="folder">The parent of the leases.</param>
/// <param name="log">Receives a warning for each kind of refusal, and again after it has stopped for a while.</param>
internal sealed class Refusals(string folder, ILoggingAdapter log)
{
    // Every refused request is repeated sooner.
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly Dictionary<ZabError, (string Text, long At)> _latest = [];

    /// <summary>A refusal of the last few seconds; null if there is none.</summary>
    public string? Problem
    {
        get
        {
            lock (_lock) return _latest.Values.FirstOrDefault(static refusal => IsRecent(refusal.At)).Text;
        }
    }

    /// <summary>True if the tree or a quota is full.</summary>
    public static bool LacksSpace(Exception failure) =>
        failure is ZabException { Error: ZabError.QuotaExceeded or ZabError.SystemError };

    /// <summary>Records a failure, unless an outage, a race or a shutdown explains it.</summary>
    public void Report(Exception failure)
    {
        if (failure is not ZabException { Error: var error } || RetryRules.IsTransient(failure)
            || error is ZabError.NodeExists or ZabError.NoNode)
        {
            return;
        }
        var text = $"The servers refuse a request in {folder}, so a failover may be delayed: {failure.Message}";
        lock (_lock)
        {
            if (!_latest.TryGetValue(error, out var last) || !IsRecent(last.At)) log.Warning("{0}", text);
            _latest[error] = (text, Environment.TickCount64);
        }
    }

    private static bool IsRecent(long time) => Environment.TickCount64 - time < Lifetime.TotalMilliseconds;
}
