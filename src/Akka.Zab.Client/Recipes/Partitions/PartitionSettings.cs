using System.Diagnostics;
using System.Globalization;
using System.Text;

namespace Akka.Zab.Client.Recipes;

/// <summary>The validated settings of one <see cref="ZabPartitions"/>, and the paths of its znodes.</summary>
internal sealed record PartitionSettings(string Path, string WorkerName, int Count)
{
    private const string CountInUse = "zab.partition_count";

    private readonly TimeSpan? _gracePeriod;

    public TimeSpan GracePeriod
    {
        get => _gracePeriod ?? TimeSpan.FromSeconds(15);
        init => _gracePeriod = value;
    }

    public TimeSpan StopWarningDelay { get; init; } = TimeSpan.FromSeconds(10);

    public Action<PartitionProblem>? OnProblem { get; init; }

    /// <summary>The znode with the <see cref="PartitionAssignment"/>.</summary>
    public string Assignment => Path + "/assignment";

    /// <summary>The parent of the live workers' znodes. Its data is the <see cref="WorkerAbsences"/>.</summary>
    public string Workers => Path + "/workers";

    /// <summary>The parent of the partitions' holds. Its version increases whenever a worker joins.</summary>
    public string Owners => Path + "/owners";

    /// <summary>The election of the worker that writes the assignment.</summary>
    public string Coordinator => Path + "/coordinator";

    /// <exception cref="ArgumentException">An argument is invalid.</exception>
    public static PartitionSettings Create(string path, string workerName, int count)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(count, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, PartitionAssignment.MaxCount);
        return Encoding.UTF8.GetByteCount(Paths.CheckName(workerName)) <= 255
            ? new PartitionSettings(Paths.Check(path), workerName, count)
            : throw new ArgumentException("A worker's name must be at most 255 bytes in UTF-8.", nameof(workerName));
    }

    /// <exception cref="ArgumentOutOfRangeException">The duration is negative, or longer than a day.</exception>
    public static TimeSpan CheckDuration(TimeSpan duration, string name)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(duration, TimeSpan.Zero, name);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(duration, TimeSpan.FromDays(1), name);
        return duration;
    }

    /// <summary>True if others run a departed worker's partitions during its grace period.</summary>
    public bool LendsShareOf(string worker) => _gracePeriod is null && WorkerNames.IsGenerated(worker);

    public string OwnerOf(int partition) => string.Create(CultureInfo.InvariantCulture, $"{Owners}/{partition}");

    /// <exception cref="InvalidOperationException">The count that is in use differs from this worker's.</exception>
    public void RequireCount(int inUse)
    {
        if (inUse == Count) return;
        throw new InvalidOperationException(
            $"{Path}: The partition count in use is {inUse}, but worker \"{WorkerName}\" has {Count}. "
            + "Use the same count everywhere, or stop all workers before you change it.")
        {
            Data = { [CountInUse] = inUse },
        };
    }

    /// <summary>True for the exception of <see cref="RequireCount"/>.</summary>
    public static bool IsCountMismatch(Exception failure) => failure.Data.Contains(CountInUse);

    public void Report(int? partition, string message, Exception? cause = null)
    {
        try
        {
            if (OnProblem is null) Trace.TraceWarning($"{Path}: {message} {cause}");
            else OnProblem(new PartitionProblem(partition, $"{Path}: {message}", cause));
        }
        catch (Exception)
        {
            // A failing handler must not release a partition whose work still runs.
        }
    }
}
