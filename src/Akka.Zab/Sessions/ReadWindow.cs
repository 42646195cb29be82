using Akka.Zab.Client;
using Akka.Zab.Client.Codecs;

namespace Akka.Zab.Sessions;

/// <summary>
/// Limits the large reads in flight of a remote Akka client, from which the server cannot stop reading. A client that
/// keeps to its window never reaches the limit, because it estimates each read as larger.
/// </summary>
internal sealed class ReadWindow
{
    // Smaller reads are limited by their number.
    private const int SmallBytes = 1 << 10;

    private const int BytesOfRead = 48;

    private Dictionary<long, long>? _inFlight;
    private long _bytes;

    /// <summary>True once a read was refused.</summary>
    public bool WasExceeded { get; private set; }

    /// <summary>Counts a read until <see cref="Release"/>. False if it has to be refused.</summary>
    public bool TryTake(long requestId, ReadRequest read)
    {
        var bytes = SizeOf(read);
        if (bytes <= SmallBytes) return true;
        if (_bytes >= ClientLink.Window)
        {
            WasExceeded = true;
            return false;
        }
        (_inFlight ??= [])[requestId] = bytes;
        _bytes += bytes;
        return true;
    }

    /// <summary>Releases an answered request; ignores one that was not counted.</summary>
    public void Release(long requestId)
    {
        if (_bytes > 0 && _inFlight!.Remove(requestId, out var bytes)) _bytes -= bytes;
    }

    private static long SizeOf(ReadRequest read) => read switch
    {
        // Clients send all their watches at once, whatever the window, so these have a budget of their own.
        SetWatches => 0,
        MultiRead multi => multi.Operations.Sum(SizeOf),
        PinnedRead pinned => SizeOf(pinned.Reads),
        GetChildrenPage page => BytesOfRead + (sizeof(char) * ((long)page.Path.Length + (page.After?.Length ?? 0))),
        GetEphemerals ephemerals => BytesOfRead + (sizeof(char) * (long)(ephemerals.Prefix?.Length ?? 0)),
        _ => BytesOfRead + (sizeof(char) * (long)read.Path.Length),
    };
}
