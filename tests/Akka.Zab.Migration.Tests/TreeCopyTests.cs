using Akka.Zab.Migration;
using Akka.Zab.Protocol;
using Akka.Zab.Tree;

namespace Akka.Zab.Migration.Tests;

/// <summary>Translates the transactions that a real ZooKeeper logged.</summary>
public sealed class TreeCopyTests
{
    private static readonly ReadMonitor _monitor = new(null, default);

    [Theory]
    [InlineData("plain", true)]
    [InlineData("gz", true)]
    [InlineData("snappy", null)]
    public void Copies_from_different_snapshots_end_with_the_same_tree_and_the_same_batches(string kind, bool? digestsAgree)
    {
        using var sample = new ZooKeeperSample(kind);
        var records = sample.Source.ListLogs().SelectMany(Records).ToArray();

        var results = sample.Source.ListSnapshots().Select(file =>
        {
            var snapshot = SnapshotParser.Read(file, _monitor);
            var consistent = Math.Max(file.Zxid, Math.Max(snapshot.NewestChange, snapshot.EndZxid));
            foreach (var record in records.Where(record => record.Zxid > file.Zxid && record.Zxid <= consistent))
                FuzzyReplay.Apply(snapshot.Tree, record);
            var first = TreeCopy.Of(
                new(snapshot.Tree, consistent, null, 0), new Ensemble([new Member(1, MemberRole.Participant)]), [],
                _monitor);
            var (copy, batches) = first.After([.. records.Where(record => record.Zxid > consistent)], new BatchEncoder());

            Assert.Equal(digestsAgree, copy.DigestsAgree);
            sample.AssertEqual(copy.Tree);
            Assert.Equal(Hash(copy.Tree), Hash(ForcedRecovery.Replay(first.Tree, batches)));
            return (Hash(copy.Tree), BatchChecksum.Of(batches[^1].Bytes));
        }).ToArray();

        Assert.Equal(results[0], results[1]);
        Assert.Equal(Hash(ZooKeeperReader.Read([sample.Source]).Tree), results[0].Item1);
    }

    [Fact]
    public void The_stored_usage_of_a_quota_does_not_depend_on_when_it_was_copied()
    {
        Assert.Equal(Hash(With("count=1,bytes=5"u8)), Hash(With("count=2,bytes=70"u8)));

        static ZnodeTree With(ReadOnlySpan<byte> usage)
        {
            var tree = StoredTree.Initial();
            tree.TryAdd("/zookeeper/quota/a"u8, new StoredZnode([], Client.Acl.Open, default));
            tree.TryAdd("/zookeeper/quota/a/zookeeper_stats"u8, new StoredZnode(usage.ToArray(), Client.Acl.Open, default));
            return TreeConversion.Build(tree, 1, _monitor);
        }
    }

    private static IEnumerable<LogRecord> Records(NumberedFile log)
    {
        using var reader = new LogFileReader(log, _monitor);
        while (reader.Read() is { } record) yield return record;
    }

    internal static long Hash(ZnodeTree tree)
    {
        using var hasher = new TreeHasher(tree);
        while (true)
        {
            if (hasher.Step() is { } digest) return digest;
        }
    }
}
