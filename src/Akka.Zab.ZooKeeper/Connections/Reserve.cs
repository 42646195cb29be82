using System.Net.Sockets;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Metrics;
using Akka.Zab.ZooKeeper.Words;

namespace Akka.Zab.ZooKeeper.Connections;

/// <summary>
/// The file descriptors and memory that the server reserves for its journal, snapshots, links to other servers and new
/// threads. New clients are refused while only the reserve is left.
/// </summary>
/// <param name="maxFiles">The process's limit on file descriptors.</param>
/// <param name="filesForClients">New clients are refused once this many are open.</param>
/// <param name="memory">Returns the size of the heap and its limit, in bytes.</param>
internal sealed class Reserve(long maxFiles, long filesForClients, Func<(long Used, long Max)> memory)
{
    const int PercentForClients = 85;

    static readonly TimeSpan _gcInterval = TimeSpan.FromSeconds(5);
    static long _lastGc;

    /// <summary>Computes the reserve from this process's current limits.</summary>
    public static Reserve OfThisProcess()
    {
        var (open, max) = OpenFiles.Count() ?? (0, long.MaxValue);
        return new Reserve(max, OpenFiles.ForConnections(open, max), LiveMemory);
    }

    /// <summary>Returns why a new client is refused; null if it is admitted.</summary>
    public string? Refuses(Socket client)
        // A new descriptor gets the lowest free number, so at least that many are open.
        => Refuses(OperatingSystem.IsWindows() ? 0 : client.Handle);

    /// <summary>Returns why a client with this file descriptor is refused; null if it is admitted.</summary>
    public string? Refuses(long file)
    {
        if (file >= filesForClients)
        {
            return FormattableString.Invariant(
                $"the limit of open files is reached (ulimit -n is {maxFiles}, of which the server reserves {maxFiles - filesForClients}); raise the limit");
        }
        var (used, max) = memory();
        return used < max / 100 * PercentForClients ? null : FormattableString.Invariant(
            $"memory is low ({used >> 20} of {max >> 20} MiB are in use, and the server reserves the rest); give the server more memory");
    }

    // The heap size is that of the last GC. Near the limit a new GC is requested, because clients may have left since.
    static (long Used, long Max) LiveMemory()
    {
        var info = GC.GetGCMemoryInfo(GCKind.Any);
        var (used, max) = (info.HeapSizeBytes, info.TotalAvailableMemoryBytes);
        var now = Environment.TickCount64;
        if (used >= max / 100 * PercentForClients && now - Volatile.Read(ref _lastGc) > _gcInterval.TotalMilliseconds)
        {
            Volatile.Write(ref _lastGc, now);
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Optimized, blocking: false);
        }
        return (used, max);
    }
}
