namespace Akka.Zab.Simulation.RealClients;

public class CallOrderTests
{
    private readonly CallOrder order = new();

    [Fact]
    public void A_read_may_or_may_not_see_an_earlier_write_whose_outcome_is_unknown()
    {
        Assert.Null(order.Written(1));
        Assert.Null(order.Read(place: 2, value: 1));
        Assert.Null(order.Read(place: 3, value: 3));
        Assert.Null(order.Written(4));
    }

    [Fact]
    public void A_read_must_not_see_a_later_write() => Assert.NotNull(order.Read(place: 1, value: 2));

    [Fact]
    public void A_read_must_see_an_earlier_write_whichever_is_answered_first()
    {
        Assert.Null(order.Read(place: 2, value: 1));
        Assert.NotNull(order.Written(2));
        Assert.NotNull(order.Read(place: 2, value: 1));
    }
}
