using System.Text;
using Akka.Zab.Tree;

namespace Akka.Zab.Queries;

/// <summary>A znode, alone or with all its descendants.</summary>
internal sealed class PathScope
{
    private readonly string _prefix;
    private readonly byte[] _needle;

    public PathScope(string path, bool isRecursive)
    {
        (Path, IsRecursive) = (path, isRecursive);
        _prefix = path == PathRules.Root ? path : path + "/";
        var encoded = new ByteWriter(64);
        encoded.String(path);
        _needle = isRecursive ? Encoding.UTF8.GetBytes(path) : encoded.ToArray();
    }

    public string Path { get; }

    public bool IsRecursive { get; }

    public bool Includes(string path) => path == Path || (IsRecursive && path.StartsWith(_prefix, StringComparison.Ordinal));

    /// <summary>False if no transaction of the batch is in the scope. Searching the bytes is much cheaper than decoding them.</summary>
    public bool MayBeIn(TxnBatch batch) =>
        batch.Bytes.AsSpan().IndexOf(_needle) >= 0 || (TxnCodec.IsReconfig(batch) && Includes(PathRules.Config));
}
