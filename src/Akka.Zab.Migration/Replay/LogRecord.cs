using Akka.Zab.Client;

namespace Akka.Zab.Migration;

/// <summary>One of ZooKeeper's transactions.</summary>
/// <param name="Changes">Its effects in order; none for a failed write.</param>
/// <param name="Digest">The digest of the tree after it, if the server wrote one.</param>
internal sealed record LogRecord(long Session, long Zxid, long Time, IReadOnlyList<LoggedChange> Changes, long? Digest);

/// <summary>One effect of a <see cref="LogRecord"/>. Paths are UTF-8, and the root's is empty.</summary>
internal closed record LoggedChange
{
    public sealed record OpenSession(int TimeoutMs) : LoggedChange;

    /// <param name="Ephemerals">Empty before ZooKeeper 3.6, which does not list them.</param>
    public sealed record CloseSession(byte[][] Ephemerals) : LoggedChange;

    /// <param name="Owner">See <see cref="StoredOwner"/>.</param>
    /// <param name="ParentCreations">The parent's count afterwards; -1 for one more than before.</param>
    public sealed record Create(byte[] Path, byte[]? Data, IReadOnlyList<Acl> Acl, long Owner, int ParentCreations)
        : LoggedChange;

    public sealed record Delete(byte[] Path) : LoggedChange;

    public sealed record SetData(byte[] Path, byte[]? Data, int Version) : LoggedChange;

    public sealed record SetAcl(byte[] Path, IReadOnlyList<Acl> Acl, int Aversion) : LoggedChange;
}
