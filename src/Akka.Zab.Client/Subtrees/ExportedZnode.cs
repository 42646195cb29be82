namespace Akka.Zab.Client.Subtrees;

/// <summary>The type of an exported znode.</summary>
public enum ZnodeType
{
    /// <summary>Not ephemeral; the client protocol tells no more. Imported as a persistent znode.</summary>
    Unknown,

    /// <summary>Stays until deleted.</summary>
    Persistent,

    /// <summary>Deleted by the ensemble after its last child.</summary>
    Container,

    /// <summary>Deleted by the ensemble once it is childless and unmodified for its time to live.</summary>
    TimeToLive,

    /// <summary>Owned by a session. Never imported.</summary>
    Ephemeral,
}

/// <summary>One znode of a <see cref="SubtreeExport"/>.</summary>
public sealed class ExportedZnode
{
    internal ExportedZnode(string path, byte[]? data, IReadOnlyList<Acl> acl, ZnodeType type, long timeToLiveMs = 0)
    {
        Path = path;
        Data = data;
        Acl = acl;
        Type = type;
        TimeToLiveMs = timeToLiveMs;
    }

    /// <summary>The absolute path from which it was exported.</summary>
    public string Path { get; }

    /// <summary>Its data; null and empty differ.</summary>
    public byte[]? Data { get; }

    /// <summary>Its access control list.</summary>
    public IReadOnlyList<Acl> Acl { get; }

    /// <summary>Its type.</summary>
    public ZnodeType Type { get; }

    /// <summary>The time to live in milliseconds of a <see cref="ZnodeType.TimeToLive"/> znode; otherwise 0.</summary>
    public long TimeToLiveMs { get; }

    /// <summary>Its sequence counter if that exceeds the number of its children; otherwise 0.</summary>
    internal int Sequence { get; init; }
}
