namespace Akka.Zab;

/// <summary>
/// Reads the times of files, in UTC. After a power cut, a file system can report any number, for which .NET throws.
/// A time before 1970 or after 2106 is therefore unknown, and null.
/// </summary>
internal static class FileTimes
{
    private static readonly DateTime Latest = DateTime.UnixEpoch.AddSeconds(uint.MaxValue);

    public static DateTime? LastWrite(string path) => Plausible(() => File.GetLastWriteTimeUtc(path));

    public static DateTime? Creation(string path) => Plausible(() => File.GetCreationTimeUtc(path));

    public static DateTime? FromUnix(long seconds, uint nanoseconds) =>
        Plausible(() => DateTime.UnixEpoch.AddSeconds(seconds).AddTicks(nanoseconds / 100));

    private static DateTime? Plausible(Func<DateTime> read)
    {
        try
        {
            var time = read();
            return time >= DateTime.UnixEpoch && time <= Latest ? time : null;
        }
        catch (ArgumentOutOfRangeException)
        {
            return null;
        }
    }
}
