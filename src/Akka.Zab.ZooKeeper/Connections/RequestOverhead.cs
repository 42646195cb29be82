using Akka.Zab.Client;
using Akka.Zab.Sessions;

namespace Akka.Zab.ZooKeeper.Connections;

/// <summary>
/// Estimates the memory that a connection's requests take beyond their length on the wire, in bytes. For a short
/// request or a long list, that is most of it. Only the read loop uses it.
/// </summary>
internal sealed class RequestOverhead
{
    // A request with its places in the queues; a read in a multi also has a result.
    private const int PerRequest = 128, PerRead = 192, PerAclEntry = 96, PerPath = 32;

    // What a digest id has beyond its user name.
    private const int HashBytes = 29;

    // Sums of several batches must fit an int.
    private const int MaxBytes = 256 << 20;

    private int _identityBytes;
    private bool _areIdentitiesCounted;

    /// <summary>The overhead of the current batch.</summary>
    public int Bytes { get; private set; }

    /// <summary>Adds a request to the batch.</summary>
    public void Add(Request request)
    {
        var bytes = Of(request);
        // A follower forwards the identities with each batch of writes, and again after each login.
        if (request is AddAuth login)
        {
            var added = Math.Min(login.Credentials.Length, ConnectionIdentity.MaxBytes) + HashBytes;
            _identityBytes = Math.Min(_identityBytes + added, ConnectionIdentity.MaxBytes);
            _areIdentitiesCounted = false;
        }
        if (!_areIdentitiesCounted && request is AddAuth or WriteRequest)
            (bytes, _areIdentitiesCounted) = (bytes + _identityBytes, true);
        Bytes = (int)Math.Min(Bytes + bytes, MaxBytes);
    }

    /// <summary>Starts the next batch.</summary>
    public void Reset() => (Bytes, _areIdentitiesCounted) = (0, false);

    private static long Of(Request request) => PerRequest + request switch
    {
        Create create => Of(create.Acl),
        SetAcl set => Of(set.Acl),
        Multi multi => multi.Operations.Sum(Of),
        MultiRead multi => (long)PerRead * multi.Operations.Count,
        PinnedRead pinned => Of(pinned.Reads),
        SetWatches all => (long)PerPath
            * (all.Data.Count + all.Exist.Count + all.Children.Count + all.Persistent.Count + all.Recursive.Count),
        _ => 0,
    };

    private static long Of(IReadOnlyList<Acl> acl) =>
        ReferenceEquals(acl, Acl.Open) ? 0 : (long)PerAclEntry * acl.Count;
}
