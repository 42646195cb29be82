using System.Runtime.CompilerServices;

namespace Akka.Zab.Remoting;

/// <summary>
/// Limits the frames that one connection holds back until it is verified. It has 1 MiB of its own, and all connections
/// share 16 MiB beyond that. All methods require <see cref="PortGuard.Lock"/>.
/// </summary>
/// <param name="shared">The bytes that all open connections hold beyond their own.</param>
internal sealed class HeldBytes(StrongBox<long> shared)
{
    private const int OwnLimit = 1 << 20, SharedLimit = 16 << 20;

    // Even an empty frame takes memory.
    private const int MinFrameCost = 64;

    private long _bytes;
    private bool _isClosed;

    /// <summary>Counts a frame; false if there is no room for it.</summary>
    public bool TryAdd(int length)
    {
        if (_bytes >= OwnLimit && shared.Value >= SharedLimit) return false;
        Set(_bytes + Math.Max(length, MinFrameCost));
        return true;
    }

    public void Remove(int length)
    {
        if (!_isClosed) Set(_bytes - Math.Max(length, MinFrameCost));
    }

    /// <summary>Returns the share of a closed connection, whose frames may never be read.</summary>
    public void Close()
    {
        Set(0);
        _isClosed = true;
    }

    private void Set(long bytes)
    {
        shared.Value += Math.Max(0, bytes - OwnLimit) - Math.Max(0, _bytes - OwnLimit);
        _bytes = bytes;
    }
}
