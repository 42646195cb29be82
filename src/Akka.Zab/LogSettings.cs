using Akka.Zab.Client;

namespace Akka.Zab;

/// <summary>What is logged and, for the server program, where.</summary>
/// <param name="SlowFsync">Journal writes that take longer are logged.</param>
/// <param name="SlowRequest">Writes, and reads of ZooKeeper clients, that take longer are logged.</param>
/// <param name="HasAudit">Whether the audit log is on.</param>
/// <param name="IsJson">Whether each entry is a JSON object.</param>
/// <param name="File">Empty for standard output.</param>
/// <param name="MaxFileBytes">The size at which the file is rotated.</param>
/// <param name="Keep">The number of rotated files to keep.</param>
internal sealed record LogSettings(
    TimeSpan SlowFsync, TimeSpan SlowRequest, bool HasAudit, bool IsJson, string File, long MaxFileBytes, int Keep)
{
    private const int Hour = 3_600_000;

    /// <summary>Reads <c>akka.zab.log</c>.</summary>
    public static LogSettings Read(SettingsReader reader) => new(
        TimeSpan.FromMilliseconds(reader.Milliseconds("log.slow-fsync", 1, Hour)),
        TimeSpan.FromMilliseconds(reader.Milliseconds("log.slow-request", 1, Hour)),
        reader.Flag("log.audit"),
        reader.Is("log.format", "json") || (reader.Is("log.format", "text") ? false : throw reader.Wrong("log.format", "text or json")),
        reader.Text("log.file"),
        reader.Bytes("log.max-size", 64 << 10, 1L << 40),
        reader.Int("log.keep", 0, 1000));
}
