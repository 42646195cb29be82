using System.Collections;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests.Locking;

/// <summary>A listing that many waiters share.</summary>
public sealed class QueueListingTests
{
    private const int Readers = 1_000;

    [Theory]
    [InlineData(LockRules.Shared), InlineData(LockRules.Upgradeable), InlineData(LockRules.Exclusive)]
    public void No_reader_walks_the_queue(string firstKind)
    {
        WaitNode[] nodes = [new("first", firstKind, 0), .. Enumerable.Range(1, Readers).Select(Reader)];
        var line = new CountingLine(nodes);
        var listing = new QueueListing(line, default);

        foreach (var reader in nodes[1..])
        {
            Assert.True(listing.Has(reader) && listing.IsSortedRight(reader, null));
            Assert.Equal(firstKind == LockRules.Exclusive ? nodes[0] : null, listing.BlockerOf(reader));
            Assert.Null(listing.FirstUpgrade);
        }

        Assert.InRange(line.Visits / Readers, 1, 3);
    }

    [Fact]
    public void Of_two_writers_with_one_number_exactly_one_waits()
    {
        var listing = new QueueListing(WaitingLine.Order(["b-lock-0000000001", "a-lock-0000000001"]), default);

        Assert.Equal([null, listing.Line[0]], listing.Line.Select(listing.BlockerOf));
    }

    [Fact]
    public void A_reader_probes_only_the_writers_before_it()
    {
        WaitNode[] writers = [new("early", LockRules.Exclusive, 0), new("late", LockRules.Exclusive, Readers + 1)];
        var nodes = new NodesByKind([writers[0], .. Enumerable.Range(1, Readers).Select(Reader), writers[1]]);

        Assert.Equal([writers[0]], nodes.BlockersOf(Reader(Readers), limit: 1));
        Assert.Null(nodes.BlockersOf(writers[1], limit: Readers));
    }

    private static WaitNode Reader(int number) => new($"reader-{number}", LockRules.Shared, number);

    private sealed class CountingLine(WaitNode[] nodes) : IReadOnlyList<WaitNode>
    {
        public int Visits { get; private set; }

        public int Count => nodes.Length;

        public WaitNode this[int index]
        {
            get
            {
                Visits++;
                return nodes[index];
            }
        }

        public IEnumerator<WaitNode> GetEnumerator() => nodes.Select((_, index) => this[index]).GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }
}
