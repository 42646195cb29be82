using System.Runtime.CompilerServices;
using Akka.Zab.Client;
using Akka.Zab.History;
using Akka.Zab.Tests.Tree;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.History;

/// <summary>Incremental snapshots: what is written when the store has the previous snapshot.</summary>
[Trait("Tier", "System")]
public class SavedPartsTests
{
    private readonly SavedParts saved = new(3);
    private readonly Dictionary<int, byte[]> store = [];
    private readonly Edits edits = new();

    /// <summary>A tree with large and small folders, and large and small znodes.</summary>
    [Theory]
    [InlineData(10, 2000, 100)]
    [InlineData(4000, 10, 100)]
    [InlineData(3, 1000, 3000)]
    [InlineData(4, 10, 700_000)]
    public void Only_changed_parts_are_written_and_every_snapshot_stays_readable(int folders, int znodes, int bytes)
    {
        edits.Fill(folders, znodes, bytes);
        var whole = Save();
        Assert.InRange(whole, 5, 45);
        var (first, firstRow) = (edits.Tree, saved.LastRow);

        edits.Ask(new SetData("/1/n5", new byte[bytes + 9]));
        edits.Ask(new Delete("/2/n7"));
        edits.Create("/0/n2x", data: new byte[bytes]);

        // A change can move the end of its part, and so the beginning of the next one. The contents are a row, too.
        Assert.InRange(Save(), 2, 9);
        Assert.Equal(edits.Tree.Digest(), Load(saved.LastRow).Digest());
        Assert.Equal(first.Digest(), Load(firstRow).Digest());
    }

    /// <summary>A snapshot copies what it reads, so its allocations measure how much it reads.</summary>
    [Theory]
    [InlineData(20, 2000, 1000)]
    [InlineData(4000, 10, 1000)]
    [InlineData(200, 200, 1000)]
    [InlineData(4, 1000, 10_000)]
    [InlineData(8, 10, 500_000)]
    public void Unchanged_parts_are_not_read_again(int folders, int znodes, int bytes)
    {
        edits.Fill(folders, znodes, bytes);
        Save();
        edits.Ask(new SetData("/1/n5", new byte[bytes]));
        var (tree, whole) = (edits.Tree, (long)folders * znodes * bytes);
        Assert.True(saved.TakesLessThan(whole / 10, tree));
        Assert.False(saved.TakesLessThan(bytes, tree));

        var before = GC.GetAllocatedBytesForCurrentThread();
        Save();

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, whole / 4);
    }

    /// <summary>One transaction gives the znodes equal headers, and each is a part of its own.</summary>
    [Fact]
    public void Znodes_that_differ_in_their_folder_and_data_only_are_told_apart()
    {
        edits.Fill(4, 0, 0);
        edits.Do(new MultiTxn([.. Enumerable.Range(0, 4).Select(static folder =>
            new CreateTxn($"/{folder}/same", [.. Enumerable.Repeat((byte)folder, 1 << 20)], Acl.Open, 0, 1))]));
        Save();
        edits.Ask(new Delete("/0/same"));
        Save();
        Assert.Equal(edits.Tree.Digest(), Load(saved.LastRow).Digest());
    }

    [Theory]
    [InlineData(1000)]
    [InlineData(500_000)]
    public void Data_that_was_replaced_is_not_kept_in_memory(int bytes)
    {
        edits.Fill(2, 3, 300_000);
        var replaced = SaveWith(bytes);
        edits.Ask(new SetData("/0/n1/below", [1]));
        edits.Log.Clear();

        GC.Collect();

        Assert.False(replaced.IsAlive);
    }

    /// <summary>Every snapshot equals its tree, after any sequence of changes.</summary>
    [Theory]
    [InlineData(4, 3000, 60)]
    [InlineData(1200, 10, 60)]
    [InlineData(12, 40, 5000)]
    public void Each_of_many_snapshots_is_its_tree(int folders, int znodes, int bytes)
    {
        edits.Fill(folders, znodes, bytes);
        var random = new Random(7);
        for (var round = 0; round < 40; round++)
        {
            for (var i = random.Next(30); i > 0; i--)
            {
                var path = $"/{random.Next(folders)}/n{random.Next(znodes * 4 / 3)}";
                switch (random.Next(8))
                {
                    case 0:
                        edits.Ask(new Delete(path));
                        break;
                    case 1:
                        edits.Ask(new Create(path, new byte[random.Next(3000)], Acl.Open));
                        break;
                    case 2:
                        edits.Ask(new Create(path, [1], [new Acl(Permissions.All, "digest", $"user{random.Next(3)}:x")]));
                        break;
                    case 3:
                        edits.Ask(new Create(path + "/below", [2], Acl.Open));
                        break;
                    case 4:
                        edits.Ask(new SetAcl(path, [new Acl(Permissions.Read, "ip", $"10.0.0.{round}"), .. Acl.Open]));
                        break;
                    case 5:
                        edits.Ask(new OpenSession(1 + random.Next(5), [4], 1000 + round));
                        break;
                    case 6:
                        edits.Ask(new Delete(path + "/below"));
                        break;
                    default:
                        edits.Ask(new SetData(path, new byte[random.Next(200)]));
                        break;
                }
            }

            Save();
            Assert.Equal(edits.Tree.Digest(), Load(saved.LastRow).Digest());
        }
    }

    [Fact]
    public void The_next_snapshot_needs_a_new_number_when_a_third_of_the_rows_is_garbage()
    {
        edits.Fill(1, 20_000, 100);
        Save();
        var whole = store.Values.Sum(static row => row.Length);
        while (saved.HasRoom)
        {
            for (var i = 0; i < 20_000; i += 5000)
                edits.Ask(new SetData($"/0/n{i}", BitConverter.GetBytes(store.Count)));
            Save();
        }

        Assert.InRange(store.Values.Sum(static row => row.Length), whole * 3 / 2, whole * 5 / 2);
    }

    [Fact]
    public void A_small_tree_shares_nothing()
    {
        Assert.Equal([1, 2], saved.Write(ZnodeTree.Empty).Select(static row => row.Number));
        Assert.False(saved.HasRoom);
    }

    // A method of its own, so that no variable of the test holds the data.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private WeakReference SaveWith(int bytes)
    {
        var data = new byte[bytes];
        edits.Create("/0/n1/below", data: data);
        Save();
        return new WeakReference(data);
    }

    /// <summary>Returns how many rows were written.</summary>
    private int Save()
    {
        var before = store.Count;
        foreach (var row in saved.Write(edits.Tree))
        {
            if (row.Bytes is not null)
                store.Add(row.Number, row.Bytes);
        }

        return store.Count - before;
    }

    private ZnodeTree Load(int last) =>
        SnapshotTests.Read(SnapshotParts.RowsOf(store[last], last).Select(row => store[row]));
}
