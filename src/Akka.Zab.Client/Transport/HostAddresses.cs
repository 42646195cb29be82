using System.Net;
using System.Net.Sockets;

namespace Akka.Zab.Client.Transport;

/// <summary>
/// The addresses of one host, with the one that was tried longest ago first. Lookups run on a thread of their own, so
/// one that outlasts a connection attempt serves the next. Thread-safe.
/// </summary>
/// <param name="host">A name or an IP literal.</param>
/// <param name="shuffle">True to try the addresses of one family in random order.</param>
/// <param name="resolve">Looks a name up; may block.</param>
internal sealed class HostAddresses(string host, bool shuffle, Func<string, IPAddress[]> resolve)
{
    private readonly object _sync = new();
    private readonly IPAddress? _literal = IPAddress.TryParse(host, out var literal) ? literal : null;
    private List<IPAddress> _addresses = [];
    private Lookup? _pending;

    /// <summary>How long a new lookup is awaited if addresses are known already.</summary>
    public TimeSpan RefreshTimeout { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Starts a lookup, unless one is pending.</summary>
    public void Prefetch()
    {
        if (_literal is not null) return;
        lock (_sync) _pending ??= StartLookup();
    }

    /// <summary>Looks the name up again. Returns the known addresses if the name server is slow or fails.</summary>
    /// <exception cref="SocketException">The name has no address.</exception>
    public IPAddress[] Resolve()
    {
        if (_literal is not null) return [_literal];
        lock (_sync)
        {
            var isNew = _pending is null;
            var lookup = _pending ??= StartLookup();
            if (isNew && _addresses.Count > 0) Monitor.Wait(_sync, RefreshTimeout);
            while (_addresses.Count == 0 && _pending == lookup) Monitor.Wait(_sync);
            return _addresses.Count > 0
                ? [.. _addresses]
                : throw lookup.Failure ?? new SocketException((int)SocketError.HostNotFound);
        }
    }

    /// <summary>Moves an address behind all others.</summary>
    public void Tried(IPAddress address)
    {
        lock (_sync)
            if (_addresses.Remove(address)) _addresses.Add(address);
    }

    private Lookup StartLookup()
    {
        var lookup = new Lookup();
        new Thread(() => Run(lookup)) { IsBackground = true, Name = "zab-client-dns" }.UnsafeStart();
        return lookup;
    }

    private void Run(Lookup lookup)
    {
        IPAddress[]? found;
        try
        {
            found = resolve(host);
        }
        catch (Exception e)
        {
            lookup.Failure = e;
            // The addresses of a name that was removed may belong to another service by now.
            var isRemoved = e is SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.NoData };
            found = isRemoved ? [] : null;
        }
        lock (_sync)
        {
            if (found is not null) _addresses = [.. Order(found.Except(_addresses)), .. _addresses.Intersect(found)];
            _pending = null;
            Monitor.PulseAll(_sync);
        }
    }

    // The resolver knows which family this machine prefers.
    private IEnumerable<IPAddress> Order(IEnumerable<IPAddress> addresses) => !shuffle
        ? addresses
        : addresses.GroupBy(static address => address.AddressFamily).SelectMany(static family => family.Shuffle());

    private sealed class Lookup
    {
        public Exception? Failure { get; set; }
    }
}
