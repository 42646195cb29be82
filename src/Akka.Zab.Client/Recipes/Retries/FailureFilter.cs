namespace Akka.Zab.Client.Recipes;

/// <summary>Passes each kind of failure once, so that retries do not flood a log. Thread-safe.</summary>
internal sealed class FailureFilter
{
    private readonly Lock _lock = new();
    private readonly HashSet<(Type, ZabError?)> _seen = [];

    /// <summary>True for the first failure of its type and error code since the last reset.</summary>
    public bool IsNew(Exception failure)
    {
        lock (_lock) return _seen.Add((failure.GetType(), (failure as ZabException)?.Error));
    }

    /// <summary>Records a success, after which every failure is new again.</summary>
    public void Reset()
    {
        lock (_lock) _seen.Clear();
    }
}
