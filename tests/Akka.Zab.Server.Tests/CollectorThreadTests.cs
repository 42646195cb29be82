namespace Akka.Zab.Server.Tests;

public sealed class CollectorThreadTests
{
    const long Heap = 250L << 20;

    readonly BackgroundGcThread _thread = new();

    [Fact]
    public void It_is_kept_while_the_server_works()
    {
        Assert.False(Needs(last: 7, youngest: 20, second: 2));
        Assert.False(Needs(last: 7, youngest: 25, second: 10));
        Assert.True(Needs(last: 7, youngest: 30, second: 16));
        // That collection was the eighth; the next is due as long after it.
        Assert.False(Needs(last: 8, youngest: 31, second: 18));
        Assert.False(Needs(last: 8, youngest: 35, second: 30));
        Assert.True(Needs(last: 8, youngest: 36, second: 32));
    }

    [Fact]
    public void It_may_end_when_the_server_is_idle()
    {
        Assert.False(Needs(last: 7, youngest: 20, second: 2));
        Assert.False(Needs(last: 7, youngest: 20, second: 16));
    }

    [Fact]
    public void One_that_has_ended_is_not_called_back()
    {
        Assert.False(Needs(last: 7, youngest: 20, second: 2));
        Assert.False(Needs(last: 7, youngest: 30, second: 23));
    }

    [Theory]
    [InlineData(20L << 20)]
    [InlineData(5L << 30)]
    public void A_heap_for_which_it_would_not_pay_is_left_alone(long heap)
    {
        Assert.False(_thread.Needs(7, heap, 20, TimeSpan.FromSeconds(2)));
        Assert.False(_thread.Needs(7, heap, 30, TimeSpan.FromSeconds(16)));
    }

    [Fact]
    public void There_is_none_before_the_first_collection() => Assert.False(Needs(last: 0, youngest: 30, second: 16));

    bool Needs(long last, int youngest, int second) => _thread.Needs(last, Heap, youngest, TimeSpan.FromSeconds(second));
}
