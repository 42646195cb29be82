using System.Text;
using Akka.Zab.Client;

namespace Akka.Zab.Tree;

/// <summary>
/// Selects a znode, its ancestors, and its descendants down to a depth. In a tree that is limited to them, data, ACLs and their
/// versions are exact. Children and their counters are exact only within the subtree and above the depth limit. There are no sessions.
/// </summary>
/// <param name="path">The root of the subtree.</param>
/// <param name="depth">How many levels of descendants are included.</param>
internal sealed class SubtreeFilter(string path, int depth = int.MaxValue)
{
    private readonly string root = path;
    private readonly int prefixLength = path == PathRules.Root ? 0 : path.Length;
    private readonly byte[][] names = [.. path.Split('/', StringSplitOptions.RemoveEmptyEntries).Select(Encoding.UTF8.GetBytes)];

    public bool Includes(string other) => ZnodePath.IsWithin(root, other)
        || (ZnodePath.IsWithin(other, root) && other.AsSpan(prefixLength).Count('/') <= depth);

    /// <summary>Decides on a child of an included znode.</summary>
    /// <param name="level">The number of names in the child's path; 0 for the root.</param>
    /// <param name="name">The child's name.</param>
    public bool IncludesChild(ulong level, ReadOnlySpan<byte> name) =>
        level == 0 || (level <= (ulong)names.Length ? name.SequenceEqual(names[level - 1]) : level - (ulong)names.Length <= (ulong)depth);

    /// <summary>Applies the next transaction to a filtered tree. Changes of znodes that the tree lacks have no effect.</summary>
    public void Apply(TreeEdit edit, in LoggedTxn txn) => edit.ApplyUnanswered(txn with { Body = Select(txn.Body) });

    private Txn Select(Txn body) => body switch
    {
        CreateTxn create when !Includes(create.Path) => CheckTxn.Instance,
        OpenSessionTxn => CheckTxn.Instance,
        MultiTxn multi => new MultiTxn(Array.ConvertAll(multi.Parts, Select)),
        _ => body,
    };
}
