using Akka.Actor;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Client.Tests.Connection;

/// <summary>Which watch events a client keeps for a reader that has not started.</summary>
public class UnreadEventsTests
{
    private const int Limit = 100_000;

    private readonly WatchHub _hub = new ClientSession(new FakeTimeProvider()).Hub;
    private long _zxid;

    [Theory]
    [InlineData(0, Limit + 5)]
    [InlineData(Limit + 4, 1)]
    public async Task Beside_an_actor_the_oldest_are_dropped_and_the_first_reader_is_told(int before, int after)
    {
        Fire(before);
        _hub.Subscribe(ActorRefs.Nobody);
        Fire(after);

        Assert.Equal(Limit, _hub.Events.Count);
        var failure = await Assert.ThrowsAsync<ZabException>(ReadAllAsync);
        Assert.Equal(ZabError.ChangesForgotten, failure.Error);
        Assert.Contains("ReadWatchEventsAsync", failure.Message, StringComparison.Ordinal);
        Assert.Equal(Zxids(6, Limit), await ReadAllAsync());
    }

    [Theory]
    [InlineData(true, Limit)]
    [InlineData(false, Limit + 5)]
    public async Task A_late_reader_gets_all_within_the_limit_or_without_an_actor(bool hasActor, int count)
    {
        if (hasActor) _hub.Subscribe(ActorRefs.Nobody);
        Fire(count);

        Assert.Equal(Zxids(1, count), await ReadAllAsync());
    }

    [Fact]
    public async Task A_client_that_has_had_a_reader_drops_nothing()
    {
        _hub.Subscribe(ActorRefs.Nobody);
        Fire(1);
        Assert.Equal(1, (await _hub.ReadEventsAsync(CancellationToken.None).FirstAsync()).Zxid);
        Fire(Limit + 5);

        Assert.Equal(Zxids(2, Limit + 5), await ReadAllAsync());
    }

    private static long[] Zxids(long first, int count) => [.. Enumerable.Range(0, count).Select(n => first + n)];

    private void Fire(int count)
    {
        for (var i = 0; i < count; i++)
            _hub.Fired(new WatchEvent(WatchEventType.NodeDataChanged, "/price", ++_zxid), isRequested: true);
    }

    private Task<long[]> ReadAllAsync()
    {
        _hub.Complete();
        return _hub.ReadEventsAsync(CancellationToken.None).Select(static fired => fired.Zxid).ToArrayAsync().AsTask();
    }
}
