using Akka.Zab.Hosting;
using Akka.Zab.Migration;
using Akka.Zab.Offline;
using Akka.Zab.Server.Cli.Migration;
using Akka.Zab.Tree;
using static Akka.Zab.Migration.Tests.ScriptedLeader;

namespace Akka.Zab.Migration.Tests;

/// <summary><c>zab migrate from-files</c> on the folder of a <c>follow</c> that ended after two transactions.</summary>
public sealed class StoredCopyTests
{
    [Theory]
    [InlineData(3, false, 1000, null)]
    [InlineData(1, true, 1000, null)]
    [InlineData(1, false, 1000, "copied before ZooKeeper stopped")]
    [InlineData(3, true, 2000, "another ensemble")]
    public async Task Final_files_give_the_tree_of_a_live_copy(int logged, bool isOwn, long time, string? refusal)
    {
        using var zooKeeper = new HandwrittenFiles();
        using var files = new FolderOfFiles();
        zooKeeper.Log([.. Records(logged).Select(record => (object[])[.. record[..3], time, .. record[4..]])]);
        if (logged > 2) zooKeeper.Write("currentEpoch", "2"u8.ToArray());
        var config = files.Write(
            "zab.conf", """akka.zab { server-id = 1, members = [{ id = 1, address = "127.0.0.1:1" }] }""");
        var plan = ServerPlan.Read(new ServerOptions(config, Path.Combine(files.Folder, "data"), [], null, false));
        var marker = new MigrationMarker(plan.Settings.DataFolder);
        await using (var copy = await CopyJournal.OpenAsync(plan.Settings, plan.Config, default))
            await copy.InstallAsync(LiveCopy(plan, 2), default);
        marker.Begin();
        marker.AddOwnFolder(FileIdentity.Of(isOwn ? zooKeeper.Folder : files.Folder)!.Id);

        var import = FromFilesCommand.ImportAsync(
            SourceOptions.Resolve([zooKeeper.Folder], []), plan, [], _ => { }, null, default);

        if (refusal is null) await import;
        else Assert.Contains(refusal, (await Assert.ThrowsAsync<RefusedException>(() => import)).Message);
        var (journal, stored) = await OfflineJournal.OpenAsync(plan.Settings, plan.Config, false, false);
        await journal.DisposeAsync();
        Assert.Equal((refusal is null, refusal is null), (marker.IsComplete, StoredData.IsMember(stored)));
        var expected = LiveCopy(plan, refusal is null ? Math.Max(2, logged) : 2);
        Assert.Equal(expected.LastZxid, stored.Tree.LastZxid);
        Assert.Equal(TreeCopyTests.Hash(expected), TreeCopyTests.Hash(stored.Tree));
    }

    private static IEnumerable<object[]> Records(int count) =>
        Enumerable.Range(1, count).Select(counter => Create(1, counter));

    private static ZnodeTree LiveCopy(ServerPlan plan, int count)
    {
        var snapshot = new ObserverEvent.Snapshot(StoredTree.Initial(), At(1, 0), null, 1);
        var records = Records(count).Select(record => LogRecordParser.Parse(HandwrittenFiles.Encode(record)));
        return TreeCopy.Of(snapshot, Wiring.Ensemble(plan.Settings), [], new ReadMonitor(null, default))
            .After([.. records], new BatchEncoder()).Copy.Tree;
    }
}
