using System.Globalization;

namespace Akka.Zab.Client.Remoting;

/// <summary>The files and sockets that this process has open.</summary>
internal static class OpenFiles
{
    const string Descriptors = "/proc/self/fd", Limits = "/proc/self/limits", Limit = "Max open files";

    const int LeastFiles = 64, MostFiles = 512, ShareOfFiles = 8;

    /// <summary>
    /// How many may be open when one more connection is taken; the rest is for the process itself. Without a file, .NET can
    /// do little: it ends the process.
    /// </summary>
    /// <param name="open">How many are open without any connection.</param>
    /// <param name="most">How many there may be.</param>
    public static long ForConnections(long open, long most)
    {
        var reserve = Math.Clamp(most / ShareOfFiles, LeastFiles, MostFiles);
        // Where there are hardly more than the process needs, half of the rest is for connections.
        return most - Math.Min(reserve, Math.Max(0, most - open) / 2);
    }

    /// <summary>How many there are, and how many there may be; null where the system does not say.</summary>
    public static (int Open, long Most)? Count()
    {
        if (!Directory.Exists(Descriptors) || !File.Exists(Limits)) return null;
        var open = Directory.EnumerateFileSystemEntries(Descriptors).Count();
        foreach (var line in File.ReadLines(Limits))
        {
            if (!line.StartsWith(Limit, StringComparison.Ordinal)) continue;
            var soft = line[Limit.Length..].Split(' ', StringSplitOptions.RemoveEmptyEntries)[0];
            return (open, long.TryParse(soft, CultureInfo.InvariantCulture, out var most) ? most : long.MaxValue);
        }
        return null;
    }
}
