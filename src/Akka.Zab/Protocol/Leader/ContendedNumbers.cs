using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Protocol;

/// <summary>
/// The numbers on which a compare-and-set has recently failed. An add without a version always wins against such a
/// write, so a loop of adds would starve it. On these znodes, adds must therefore name a version too.
/// </summary>
internal sealed class ContendedNumbers
{
    /// <summary>How long a conflict counts, in milliseconds. Retry policies of Curator sleep for seconds.</summary>
    public const long PeriodMs = 10_000;

    private readonly Dictionary<string, long> _lastConflicts = [];
    private long _lastSweep;

    public int Count => _lastConflicts.Count;

    /// <summary>True if a compare-and-set of the znode has failed within the period.</summary>
    public bool Contains(string path, long time) => _lastConflicts.TryGetValue(path, out var at) && IsRecent(at, time);

    /// <summary>Records a refusal if it is such a conflict.</summary>
    public void Note(TreeEdit tree, WriteRequest write, Reply? refusal, long time)
    {
        var conflicting = (write, refusal) switch
        {
            (Multi multi, MultiReply { Error: ZabError.BadVersion } reply) => ZabClient.FailedOperation(multi, reply),
            (_, ErrorReply { Error: ZabError.BadVersion }) => write,
            _ => null,
        };
        // Conflicts among adds do not count, or the period would never end. Nor does the race for a first write.
        if (conflicting is not (IPathWrite { Path: var path } and not (AddToNumber or SetData { Version: 0 })))
            return;
        if (!tree.TryGet(path, out var znode) || !AddToNumber.TryParse(znode.DataInPlace, out _))
            return;
        if (!IsRecent(_lastSweep, time))
            Sweep(time);
        _lastConflicts[path] = time;
    }

    // The wall clock can step back.
    private static bool IsRecent(long at, long time) => Math.Abs(time - at) < PeriodMs;

    private void Sweep(long time)
    {
        _lastSweep = time;
        foreach (var (path, at) in _lastConflicts)
        {
            if (!IsRecent(at, time))
                _lastConflicts.Remove(path);
        }
    }
}
