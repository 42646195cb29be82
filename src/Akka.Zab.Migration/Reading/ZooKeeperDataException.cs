namespace Akka.Zab.Migration;

/// <summary>ZooKeeper's files are missing, unreadable or damaged. The message names the file and the offset.</summary>
/// <param name="file">The file or folder.</param>
/// <param name="offset">The position in the file, after decompression; null if the problem has none.</param>
/// <param name="problem">A clause without a final period, which further sentences may follow.</param>
internal sealed class ZooKeeperDataException(string file, long? offset, string problem)
    : Exception($"{file}{(offset is null ? "" : $", offset {offset}")}: {problem}.")
{
    public string File { get; } = file;

    public long? Offset { get; } = offset;

    public string Problem { get; } = problem;

    /// <summary>Runs a function that reads a file or a folder, and converts its I/O errors.</summary>
    public static T Guard<T>(string file, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ZooKeeperDataException(file, null, $"it cannot be read. {e.Message.TrimEnd('.')}");
        }
    }
}
