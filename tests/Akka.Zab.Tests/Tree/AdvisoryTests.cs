using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Tree;

/// <summary>The tree does not have the faults of ZooKeeper's security advisories.</summary>
public sealed class AdvisoryTests
{
    private readonly Edits _edits = new();

    /// <summary>CVE-2026-115448. A recursion of 64 bytes for each level would overflow this thread's stack.</summary>
    [Fact]
    public void A_deep_tree_is_written_replayed_stored_counted_and_deleted_on_a_small_stack()
    {
        const int Depth = 4096;
        Exception? failure = null;
        var thread = new Thread(() => failure = Record.Exception(Run), maxStackSize: 256 << 10);

        thread.Start();
        thread.Join();

        Assert.Null(failure);

        void Run()
        {
            for (var path = "/d"; path.Length <= 2 * Depth; path += "/d")
                Assert.IsType<CreatedReply>(_edits.Create(path));
            var replay = ZnodeTree.Empty.Edit();
            foreach (var txn in _edits.Log) replay.Apply(txn);
            Assert.Equal(_edits.Tree.Digest(), SnapshotTests.Read(SnapshotCodec.Write(replay.Commit())).Digest());
            Assert.Equal(new CountReply(Depth - 1), _edits.Tree.Read(new GetAllChildrenNumber("/d")));
            _edits.Ask(new Delete(string.Concat(Enumerable.Repeat("/d", Depth))));
            Assert.Equal(new CountReply(Depth - 2), _edits.Tree.Read(new GetAllChildrenNumber("/d")));
        }
    }

    /// <summary>CVE-2026-100302.</summary>
    [Theory, InlineData(false), InlineData(true)]
    public void A_multi_read_copies_neither_values_nor_names(bool listsChildren)
    {
        const int Reads = 1000;
        _edits.Create("/large", data: new byte[100_000]);
        for (var i = 0; i < 100; i++) _edits.Create($"/large/{i:D1000}");
        ReadRequest read = listsChildren ? new GetChildren("/large") : new GetData("/large");
        var (tree, multi) = (_edits.Tree, new MultiRead([.. Enumerable.Repeat(read, Reads)]));

        var before = GC.GetAllocatedBytesForCurrentThread();
        var reply = tree.Read(multi);
        var allocated = GC.GetAllocatedBytesForCurrentThread() - before;

        Assert.Equal(Reads, Assert.IsType<MultiReply>(reply).Results.Count(result => result is not ErrorReply));
        Assert.InRange(allocated, 0, Reads * 1000);
    }

    /// <summary>CVE-2026-100300.</summary>
    [Theory]
    [InlineData(null), InlineData("count=x,bytes"), InlineData("=;,="), InlineData("count=99999999999999999999")]
    public void Malformed_quota_znodes_stop_neither_writes_nor_a_restart(string? text)
    {
        var data = text is null ? null : Encoding.UTF8.GetBytes(text);
        _edits.Create("/p");
        _edits.Create("/zookeeper/quota/p");
        string[] paths =
        [
            .. from folder in (string[])["", "/p", "/p/zookeeper_limits"]
               from name in (string[])["zookeeper_limits", "zookeeper_stats"]
               select $"/zookeeper/quota{folder}/{name}",
        ];
        foreach (var path in paths) _edits.Create(path, data: data);
        foreach (var path in paths) _edits.Ask(new SetData(path, data));

        Assert.IsType<CreatedReply>(_edits.Create("/p/a", data: [1]));
        Assert.Equal(_edits.Tree.Digest(), SnapshotTests.Read(SnapshotCodec.Write(_edits.Tree)).Digest());
        foreach (var path in paths.Reverse()) _edits.Ask(new Delete(path));
        Assert.IsType<CreatedReply>(_edits.Create("/p/b"));
    }

    /// <summary>CVE-2026-100235. The leader validates with this edit, before any of its changes is committed.</summary>
    [Fact]
    public void A_permission_ends_with_the_proposal_that_revokes_it()
    {
        _edits.Create("/a");
        _edits.Ask(new SetAcl("/a", Acl.ReadOnly));

        Assert.Equal(ZabError.NoAuth, _edits.Fail(new SetData("/a", [1])));
        Assert.Equal(ZabError.NoAuth, _edits.Fail(new SetAcl("/a", Acl.Open)));
    }
}
