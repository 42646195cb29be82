using System.Globalization;

namespace Akka.Zab.Client.Remoting;

/// <summary>The file descriptors of this process.</summary>
internal static class OpenFiles
{
    private const string Descriptors = "/proc/self/fd", Limits = "/proc/self/limits", Limit = "Max open files";

    private const int LeastFiles = 64, MostFiles = 512, ShareOfFiles = 8;

    /// <summary>
    /// Returns the number of open descriptors at which new connections are refused. The rest is reserved, because the .NET
    /// runtime can abort when it cannot open a file.
    /// </summary>
    /// <param name="open">The number of descriptors that are open without any connection.</param>
    /// <param name="most">The limit of the process.</param>
    public static long ForConnections(long open, long most)
    {
        var reserve = Math.Clamp(most / ShareOfFiles, LeastFiles, MostFiles);
        // If the limit is very low, connections get half of the free descriptors.
        return most - Math.Min(reserve, Math.Max(0, most - open) / 2);
    }

    /// <summary>Returns the number of open descriptors and their limit; null where /proc is not available.</summary>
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
