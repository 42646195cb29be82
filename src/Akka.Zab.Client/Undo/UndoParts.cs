using Akka.Zab.Client.Restoring;

namespace Akka.Zab.Client;

/// <summary>The rules for undoing a change of only a znode's data, or only its ACL. The other part stays.</summary>
internal static class UndoParts
{
    public const ZnodeDifferences Both = ZnodeDifferences.Data | ZnodeDifferences.Acl;

    /// <summary>Returns the part that a change has touched; both for a creation or a deletion.</summary>
    public static ZnodeDifferences Of(HistoryChange change) => change.Operation switch
    {
        HistoryOperation.SetData => ZnodeDifferences.Data,
        HistoryOperation.SetAcl => ZnodeDifferences.Acl,
        _ => Both,
    };

    /// <summary>True if restoring only this part may show a value to clients that its own ACL hid it from.</summary>
    public static bool Discloses(ZnodeDifferences part, ZnodeDifference row)
    {
        if (row is not { Before: { } then, After: { } now } || !row.Kind.HasFlag(Both)) return false;
        var (value, acl) = part == ZnodeDifferences.Data ? (then, now) : (now, then);
        return value.Data is [_, ..] && ZnodeOperations.AddsReaders(value, acl);
    }
}
