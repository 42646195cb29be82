using Akka.Zab.Client;

namespace Akka.Zab.Tree;

/// <summary>
/// Puts a tree together from the chunks that <see cref="SnapshotCodec"/> made, or from the parts and the contents that
/// <see cref="SnapshotParts"/> made. For one owner on one thread.
/// </summary>
/// <param name="buildsTree">False to only check and count the records, which needs no memory for them.</param>
internal sealed class SnapshotReader(bool buildsTree = true)
{
    internal const string What = "snapshot";

    private readonly SnapshotBuilder? builder = buildsTree ? new() : null;
    private readonly List<IReadOnlyList<Acl>> acls = [];
    private readonly List<uint> parts = [];
    private byte[] pending = [];
    private byte version;
    private int chunks;
    private bool ended;
    private long sessionCount;

    // The level of the last znode that the filter excluded; deeper znodes are its descendants.
    private ulong excludedDepth = ulong.MaxValue;

    /// <summary>Limits the tree that is built; null for the whole tree.</summary>
    public SubtreeFilter? Filter { get; init; }

    /// <summary>The number of znodes read so far.</summary>
    public long ZnodeCount { get; private set; }

    /// <summary>The zxid of the tree, known after the first chunk, or with the contents.</summary>
    public long Zxid { get; private set; }

    /// <summary>Whether the last chunk has been added.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>The next chunk.</summary>
    /// <exception cref="InvalidDataException">It is damaged, or not the next.</exception>
    public void Add(ReadOnlySpan<byte> chunk)
    {
        var reader = new ByteReader(chunk, What);
        var format = reader.Byte();
        if (format is < SnapshotCodec.OldestVersion or > SnapshotParts.Version)
        {
            throw reader.Fault(
                $"its format is version {format}, but this program supports {SnapshotCodec.OldestVersion} to "
                + $"{SnapshotParts.Version}");
        }

        if (chunks > 0 && format != version)
            throw reader.Fault($"chunk {chunks} is of version {format}, not {version}");
        version = format;
        if (format == SnapshotParts.Version)
        {
            AddPart(chunk);
            return;
        }

        if (chunk.Length < SnapshotCodec.HeaderBytes || chunk.Length > SnapshotCodec.MaxChunkBytes)
            throw reader.Fault($"a chunk has {chunk.Length} bytes");
        if (reader.UInt32() != Checksum.Crc32C(chunk[SnapshotCodec.ChecksumEnd..]))
            throw reader.Fault($"the checksum of chunk {chunks} is wrong");
        var flags = reader.Byte();
        if (reader.Int32() is var number && number != chunks)
            throw reader.Fault($"chunk {number} came where chunk {chunks} belongs");
        if (reader.Int64() is var zxid && chunks > 0 && zxid != Zxid)
            throw reader.Fault($"chunk {chunks} is of the snapshot 0x{zxid:x}, not of 0x{Zxid:x}");
        if (IsComplete)
            throw reader.Fault("there are chunks after the last");
        chunks++;
        Zxid = zxid;
        IsComplete = flags == SnapshotCodec.LastFlag;
        ReadRecords(chunk[SnapshotCodec.HeaderBytes..]);
    }

    /// <summary>The tree.</summary>
    /// <exception cref="InvalidDataException">Chunks are missing.</exception>
    public ZnodeTree Finish()
    {
        ThrowIfIncomplete();
        var edit = builder!.Finish(Zxid).Edit();
        // The one ACL there was in version 1, by rule and not in the tree.
        if (version == SnapshotCodec.OldestVersion)
            edit.ApplyPart(default, new SetAclTxn(PathRules.Config, AclRules.ReadOnly, -1));
        edit.RestoreQuotas();
        return edit.Commit();
    }

    /// <exception cref="InvalidDataException">Chunks are missing.</exception>
    public void ThrowIfIncomplete()
    {
        if (!IsComplete || !ended || pending.Length > 0)
            throw new InvalidDataException($"The {What} cannot be read: it ends after chunk {chunks - 1}.");
    }

    private void AddPart(ReadOnlySpan<byte> part)
    {
        var reader = SnapshotParts.Open(part, out var checksum, out var isContents);
        if (IsComplete)
            throw reader.Fault("there are parts after the contents");
        chunks++;
        if (!isContents)
        {
            parts.Add(checksum);
            acls.Clear();
            ReadRecords(part[reader.Position..]);
            if (pending.Length > 0)
                throw reader.Fault("a record is truncated");
            return;
        }

        var contents = SnapshotParts.ReadContents(ref reader);
        if (!contents.Parts.Select(static named => named.Checksum).SequenceEqual(parts))
            throw reader.Fault("its parts do not match its table of contents");
        End(ref reader, contents.Sessions, contents.Znodes);
        Zxid = contents.Zxid;
        IsComplete = true;
    }

    private void End(ref ByteReader reader, ulong sessions, ulong znodes)
    {
        ended = true;
        if (sessions != (ulong)sessionCount || znodes != (ulong)ZnodeCount || znodes == 0)
            throw reader.Fault("sessions or znodes are missing");
    }

    private void ReadRecords(ReadOnlySpan<byte> bytes)
    {
        if (pending.Length > 0)
        {
            // Only the record that was cut in two is put together; the rest is read where it is.
            var missing = Math.Min(bytes.Length, MissingOf(pending));
            ReadOnlySpan<byte> whole = [.. pending, .. bytes[..missing]];
            bytes = bytes[missing..];
            if (!TryReadRecord(ref whole))
            {
                pending = whole.ToArray();
                return;
            }
        }

        while (TryReadRecord(ref bytes))
        {
        }

        pending = bytes.ToArray();
    }

    private bool TryReadRecord(ref ReadOnlySpan<byte> bytes)
    {
        if (!TryCutRecord(ref bytes, out var record))
            return false;
        var reader = new ByteReader(record, What);
        if (ended)
            throw reader.Fault("there are records after the last");
        ReadRecord(ref reader);
        reader.ExpectEnd();
        return true;
    }

    /// <summary>How many bytes of a record that was cut in two are still to come.</summary>
    private static int MissingOf(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes, What);
        return (int)Math.Min(int.MaxValue, reader.UCount() - (ulong)reader.Remaining);
    }

    private static bool TryCutRecord(ref ReadOnlySpan<byte> bytes, out ReadOnlySpan<byte> record)
    {
        record = default;
        if (bytes.IsEmpty)
            return false;
        // The length itself is never cut in two.
        var reader = new ByteReader(bytes, What);
        var length = reader.UCount();
        if (length > (ulong)reader.Remaining)
            return false;
        record = reader.Take((int)length);
        bytes = bytes[reader.Position..];
        return true;
    }

    private void ReadRecord(ref ByteReader reader)
    {
        var kind = reader.Byte();
        switch (kind)
        {
            case SnapshotCodec.SessionKind:
                var (id, session) = (reader.Int64(), new SessionRecord(reader.BytesNotNull(), reader.Int32()));
                sessionCount++;
                if (Filter is null && builder?.AddSession(id, session) == false)
                    throw reader.Fault("a session appears twice");
                break;
            case SnapshotCodec.LeafKind:
            case SnapshotCodec.ParentKind:
                ReadZnode(ref reader, kind == SnapshotCodec.ParentKind);
                break;
            case SnapshotCodec.AclKind when version > SnapshotCodec.OldestVersion:
                acls.Add(AclCodec.Read(ref reader));
                break;
            case SnapshotCodec.EndKind:
                End(ref reader, reader.UCount(), reader.UCount());
                break;
            default:
                throw reader.Fault($"a record is of the unknown kind {kind}");
        }
    }

    private IReadOnlyList<Acl>? ReadAcl(ref ByteReader reader)
    {
        var number = version > SnapshotCodec.OldestVersion ? reader.UCount() : 0;
        if (number > (ulong)acls.Count)
            throw reader.Fault("a znode refers to an unknown ACL");
        return number == 0 ? null : acls[(int)number - 1];
    }

    private void ReadZnode(ref ByteReader reader, bool isParent)
    {
        var depth = reader.UCount();
        if (depth > excludedDepth)
        {
            reader.Take(reader.Remaining);
            ZnodeCount++;
            return;
        }

        var packed = reader.Take(reader.Count());
        var hasData = reader.Bytes(out var data);
        if (!ZnodeHead.TryParse(packed, hasData && !isParent, data, out var head))
            throw reader.Fault("a znode's header is invalid");
        var (creations, childrenZxid, acl) = isParent ? (reader.Int32(), reader.Int64(), ReadAcl(ref reader)) : default;
        ZnodeCount++;
        excludedDepth = Filter?.IncludesChild(depth, head.Name) == false ? depth : ulong.MaxValue;
        if (builder is null || excludedDepth == depth)
            return;
        var ownData = !hasData || head.HasData ? null : data.ToArray();
        var added = isParent
            ? builder.AddParent(depth, head, ownData, creations, childrenZxid, acl)
            : builder.AddLeaf(depth, head, ownData, data.Length);
        if (!added)
            throw reader.Fault("a znode is out of place");
    }
}
