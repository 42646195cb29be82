using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Tests;

public class RetryBackoffTests
{
    [Fact]
    public void Pauses_double_up_to_the_limit_and_start_again_after_a_success()
    {
        var backoff = new RetryBackoff();
        Assert.Equal([200, 400, 800, 1000, 1000], Enumerable.Range(0, 5).Select(_ => backoff.Next().TotalMilliseconds));
        backoff.Reset();
        Assert.Equal(200, backoff.Next().TotalMilliseconds);
    }
}
