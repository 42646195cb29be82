using Akka.Zab.Tree;

namespace Akka.Zab.Protocol;

/// <summary>
/// Derives the <see cref="TxnBatch.Authors"/> of the leader's batches from the identities of the writes. Each distinct client is
/// encoded once, and then cached. Not thread-safe.
/// </summary>
/// <param name="hidesSuper">True if ACLs are skipped, so that every client has the superuser's identity.</param>
internal sealed class AuthorRecorder(bool hidesSuper)
{
    // Enough for about 10,000 distinct clients. A full cache is emptied.
    private const int MaxCacheBytes = 4 << 20;
    private const int EntryBytes = 256;
    private const int IdentityBytes = 64;

    // Forwarded writes have new objects for the same identities, so the cache compares by value.
    private readonly Dictionary<Identities, AuthorTable.Entry> cache = new(Identities.ByValue);
    private readonly AuthorTable table = new();
    private long cacheBytes;
    private Identities? last;
    private AuthorTable.Entry? lastEntry;

    /// <inheritdoc cref="AuthorTable.Length"/>
    public int Length => table.Length;

    /// <summary>Adds the author of the next transaction.</summary>
    /// <param name="who">The client; null if the ensemble itself acts.</param>
    public void Add(Identities? who)
    {
        if (!ReferenceEquals(who, last))
            (last, lastEntry) = (who, who is null ? null : EntryOf(who));
        table.Add(lastEntry);
    }

    /// <inheritdoc cref="AuthorTable.Finish"/>
    public byte[]? Finish() => table.Finish();

    private AuthorTable.Entry EntryOf(Identities who)
    {
        if (cache.TryGetValue(who, out var entry))
            return entry;
        entry = new AuthorTable.Entry(AuthorCodec.EncodeOne(AuthorOf(who)));
        var bytes = (long)EntryBytes + entry.Bytes.Length;
        foreach (ref readonly var identity in who.All)
            bytes += IdentityBytes + (2L * identity.Id.Length);
        if ((cacheBytes += bytes) > MaxCacheBytes)
        {
            cache.Clear();
            cacheBytes = bytes;
        }

        cache.Add(who, entry);
        return entry;
    }

    private TxnAuthor AuthorOf(Identities who)
    {
        string? address = null;
        var names = new List<string>();
        foreach (ref readonly var identity in who.All)
        {
            switch (identity.Scheme)
            {
                case Identities.Ip or Identities.ActorSystem:
                    address = identity.Id;
                    break;
                case Identities.Digest:
                    names.Add($"{Identities.Digest}:{Secret.UserOf(identity.Id)}");
                    break;
                case Identities.Sasl or Identities.X509:
                    names.Add($"{identity.Scheme}:{identity.Id}");
                    break;
            }
        }

        if (who.IsSuper && !hidesSuper)
            names.Add(Identities.Super);
        return new TxnAuthor(address, [.. names.Distinct()]);
    }
}
