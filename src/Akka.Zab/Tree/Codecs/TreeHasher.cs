using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Akka.Zab.Tree;

/// <summary>
/// Computes the digest by which servers compare their trees, one step at a time. It covers sessions, names, stats, data, ACLs
/// and lifetimes, and does not depend on a storage format. It leaves out <c>/zookeeper/config</c>, which a server may take from
/// its own settings. A change of what is hashed needs a new protocol version.
/// </summary>
internal sealed class TreeHasher(ZnodeTree tree) : IDisposable
{
    private const int StepBytes = 64 << 10;

    private readonly IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private readonly IEnumerator<KeyValuePair<long, SessionRecord>> sessions = tree.Sessions.GetEnumerator();
    private readonly ByteWriter step = new();
    private ZnodeWalk walk = new(tree.State.Root);
    private bool isBelowZookeeper;

    /// <summary>Hashes the next part of the tree. Returns the digest after the last part, and null before.</summary>
    public long? Step()
    {
        step.Clear();
        var more = true;
        while (more && step.Length < StepBytes)
            more = WriteSession() || WriteZnode();
        hash.AppendData(step.Written);
        return more ? null : BinaryPrimitives.ReadInt64BigEndian(hash.GetHashAndReset());
    }

    public void Dispose()
    {
        hash.Dispose();
        sessions.Dispose();
    }

    private bool WriteSession()
    {
        if (!sessions.MoveNext())
            return false;
        var (id, session) = sessions.Current;
        step.Byte(0);
        step.Int64(id);
        step.Bytes(session.Secret);
        step.Int32(session.TimeoutMs);
        return true;
    }

    private bool WriteZnode()
    {
        if (!walk.MoveNext())
            return false;
        var znode = walk.Current;
        var name = znode.Head.Name;
        if (walk.Depth == 1)
            isBelowZookeeper = name.SequenceEqual("zookeeper"u8);
        if (walk.Depth == 2 && isBelowZookeeper && name.SequenceEqual("config"u8))
            return true;

        var head = znode.Head.Unpack();
        var parent = znode.Body as Parent;
        step.Count(walk.Depth + 1);
        step.Bytes(true, name);
        step.Bytes(znode.HasData, znode.DataInPlace);
        AclCodec.Write(step, znode.Acl ?? Client.Acl.Open);
        foreach (var field in (ReadOnlySpan<long>)
        [
            head.CreatedZxid, head.ModifiedZxid, head.CreatedTime, head.ModifiedTime, head.Version, head.AclVersion,
            head.EphemeralOwner, head.Lifetime, parent?.Creations ?? 0, parent?.ChildrenZxid ?? head.CreatedZxid,
        ])
        {
            step.Int64(field);
        }

        return true;
    }
}
