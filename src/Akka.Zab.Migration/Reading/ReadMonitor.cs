namespace Akka.Zab.Migration;

/// <summary>The progress of one step, in bytes of a file or in znodes.</summary>
internal sealed record ReadProgress(string Step, long Done, long Total);

/// <summary>Reports progress, and checks for cancellation at the same moments.</summary>
internal sealed class ReadMonitor(Action<ReadProgress>? progress, CancellationToken cancellationToken)
{
    public void Report(string step, long done, long total)
    {
        cancellationToken.ThrowIfCancellationRequested();
        progress?.Invoke(new ReadProgress(step, done, total));
    }

    public void Report(FileStream file) => Report($"Reading {Path.GetFileName(file.Name)}", file.Position, file.Length);
}
