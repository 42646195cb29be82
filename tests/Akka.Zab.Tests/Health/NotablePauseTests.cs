using Akka.Zab.Hosting;
using Akka.Zab.Metrics;
using Akka.Zab.Protocol;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Tests.Health;

public sealed class NotablePauseTests
{
    [Theory]
    [InlineData(1300, 50, true)]
    [InlineData(1300, 10_000, false)]
    [InlineData(1300, -10_000, false)]
    [InlineData(3000, 10_000, true)]
    public void A_short_pause_is_reported_only_if_it_ended_the_service(int pauseMs, int lostAfterMs, bool isReported)
    {
        var time = new FakeTimeProvider();
        var pause = new PauseMonitor.Pause(time.GetTimestamp(), TimeSpan.FromMilliseconds(pauseMs), default);
        PeerEvent[] events =
        [
            new(time.GetUtcNow(), PeerEventKind.Serving, 1),
            new(time.GetUtcNow().AddMilliseconds(lostAfterMs), PeerEventKind.ServiceEnded, 1),
        ];
        time.Advance(TimeSpan.FromMinutes(1));

        Assert.Equal(isReported, NotablePause.Last([pause], events, time) is not null);
    }
}
