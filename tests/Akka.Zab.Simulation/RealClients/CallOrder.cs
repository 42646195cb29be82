namespace Akka.Zab.Simulation.RealClients;

/// <summary>
/// Checks that the reads of one session see every write that was called earlier and succeeded, and none that was called
/// later. The session writes increasing values to a znode of its own; 0 stands for no znode.
/// </summary>
internal sealed class CallOrder
{
    private readonly List<long> succeeded = [];
    private readonly List<(long Place, long Value)> reads = [];

    /// <summary>Records a successful write. Returns the violation that it reveals, or null.</summary>
    public string? Written(long value)
    {
        succeeded.Add(value);
        return reads.Select(read => Missed(read.Place, read.Value, value)).FirstOrDefault(static it => it is not null);
    }

    /// <summary>Records a successful read. Returns the violation that it reveals, or null.</summary>
    /// <param name="place">The value of the last write that was called before the read, whatever its outcome.</param>
    /// <param name="value">What the read returned.</param>
    public string? Read(long place, long value)
    {
        reads.Add((place, value));
        return value > place
            ? $"a read returned {value}, which a later call wrote"
            : Missed(place, value, succeeded.Where(written => written <= place).DefaultIfEmpty().Max());
    }

    private static string? Missed(long place, long value, long written) =>
        value < written && written <= place ? $"a read returned {value}, but an earlier call wrote {written}" : null;
}
