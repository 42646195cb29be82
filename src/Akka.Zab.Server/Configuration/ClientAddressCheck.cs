using Akka.Zab.Archive;
using Akka.Zab.Offline;
using Akka.Zab.Protocol;
using Akka.Zab.Tree;

namespace Akka.Zab.Server.Configuration;

/// <summary>The part of <c>zab check</c> that finds client addresses in <c>/zookeeper/config</c>.</summary>
internal static class ClientAddressCheck
{
    /// <summary>Returns a warning if the settings or the stored members publish any; otherwise null.</summary>
    public static string? Find(ZabSettings settings)
    {
        if (!settings.Reconfigurable) return null;
        if (settings.Members.Any(static member => member.Client.Length > 0))
        {
            return "akka.zab.members has client addresses, which reconfig = on publishes in /zookeeper/config. "
                + $"{ClientAddresses.Risk} Remove them from the settings of every server. {ClientAddresses.Remedy}";
        }
        var stored = StoredMembers(settings.HistoryArchive) ?? StoredMembers(settings.Backups);
        return stored is not null && ClientAddresses.AreIn(stored.Members) ? ClientAddresses.Warning : null;
    }

    private static Ensemble? StoredMembers(ArchiveSettings? archive) =>
        ReadConfig(archive) is { } tree ? Membership.Recorded(tree) : null;

    /// <summary>Reads <c>/zookeeper/config</c> from an archive, because a running server's journal is locked.</summary>
    public static ZnodeTree? ReadConfig(ArchiveSettings? archive)
    {
        if (archive is null) return null;
        try
        {
            var reader = new ArchiveReader(archive.Folder);
            return reader.Extent().Ranges is [.., var latest]
                ? reader.SubtreeAt(latest.LastZxid, PathRules.Config)
                : null;
        }
        catch (Exception e) when (BackupFolder.IsFault(e) || e is InvariantViolatedException)
        {
            // The folder may belong to another user. Damage is reported by "zab verify".
            return null;
        }
    }
}
