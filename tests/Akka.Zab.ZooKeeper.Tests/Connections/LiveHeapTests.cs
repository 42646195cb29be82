using Akka.Zab.ZooKeeper.Connections;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.ZooKeeper.Tests.Connections;

/// <summary>New clients are refused by the live objects, and not by garbage.</summary>
public sealed class LiveHeapTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly Reserve _reserve;
    private HeapSample _heap;
    private int _collections;

    public LiveHeapTests() => _reserve = new(1024, 900, new LiveHeap(() => _heap, () => _collections++, _time).Measure);

    [Theory]
    [InlineData(84, 84, false, 0)]
    [InlineData(50, 90, false, 0)]
    [InlineData(95, 50, false, 1)]
    [InlineData(95, 90, true, 1)]
    public void Only_a_nearly_full_heap_is_collected_and_its_survivors_decide(
        long occupied, long survived, bool isRefused, int collections)
    {
        _heap = new(occupied << 20, survived << 20, 100 << 20);

        Assert.Equal((isRefused, collections), (_reserve.Refuses(10) is not null, _collections));
    }

    [Fact]
    public void Refused_clients_cause_one_collection_every_five_seconds()
    {
        _heap = new(95 << 20, 95 << 20, 100 << 20);

        for (var second = 0; second <= 10; second++, _time.Advance(TimeSpan.FromSeconds(1))) _reserve.Refuses(10);

        Assert.Equal(3, _collections);
    }
}
