using System.Text;
using Akka.Zab.Tree;

namespace Akka.Zab.Migration;

/// <summary>Compares the copy that an ended <c>zab migrate follow</c> has left with ZooKeeper's files.</summary>
internal static class StoredCopy
{
    /// <summary>Returns the later of the two trees.</summary>
    /// <param name="copy">The stored copy, all of which is committed.</param>
    /// <param name="data">What the files have.</param>
    /// <param name="isOwnFolder">True if ZooKeeper was seen to use these files, which are therefore no copy.</param>
    /// <exception cref="MigrationException">The files are of another ensemble, or may be outdated.</exception>
    public static ZnodeTree Complete(ZnodeTree copy, ZooKeeperData data, bool isOwnFolder)
    {
        var (files, name) = (data.Tree, data.Chosen.Name);
        var epochStart = Zxid.Of((int)data.Histories.Max(static history => history.CurrentEpoch), 0);
        var isBehind = Math.Max(files.LastZxid, epochStart) < copy.LastZxid;
        if ((isBehind ? FindForeign(copy, files) : FindForeign(files, copy)) is { } path)
        {
            throw new MigrationException(
                $"The data folder holds a copy of another ensemble than that of {name}: they differ in {path}. "
                + "Give the files of the ZooKeeper that was followed, or an empty data folder.");
        }

        if (!isBehind)
            return files;
        return isOwnFolder ? OrphanedEphemerals.Delete(copy) : throw new MigrationException(
            $"The files of {name} end at zxid {Zxid.Text(files.LastZxid)}, but the copy in the data folder is at "
            + $"{Zxid.Text(copy.LastZxid)}, so they may have been copied before ZooKeeper stopped. "
            + "Give the final folders of a majority of ZooKeeper's servers.");
    }

    /// <summary>Returns a znode of the later tree that the earlier one should have too, and has not.</summary>
    private static string? FindForeign(ZnodeTree later, ZnodeTree earlier)
    {
        for (var walk = new PathWalk(later); walk.MoveNext();)
        {
            var head = walk.Current.Head.Unpack();
            if (head.CreatedZxid == 0 || head.CreatedZxid > earlier.LastZxid || head.EphemeralOwner != 0)
                continue;
            var path = Encoding.UTF8.GetString(walk.Path);
            if (!earlier.TryGet(path, out var other) || other.Stat.CreatedTime != head.CreatedTime)
                return path;
        }

        return null;
    }
}
