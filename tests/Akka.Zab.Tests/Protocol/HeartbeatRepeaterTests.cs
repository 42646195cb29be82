using Akka.Actor;
using Akka.Zab.Protocol;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Tests.Protocol;

public class HeartbeatRepeaterTests : ActorTest
{
    [Theory]
    [InlineData(true, false, 25)]
    [InlineData(false, true, 25)]
    [InlineData(false, false, 2)]
    public void Only_a_peer_that_has_or_can_get_a_thread_counts_as_alive(bool isRunning, bool hasThreads, int repeats)
    {
        var time = new FakeTimeProvider();
        using var repeater = new HeartbeatRepeater(
            time, FailoverTimes.Default, TimeSpan.FromSeconds(10), ActorRefs.Nobody, probe =>
            {
                if (hasThreads) probe();
            });
        repeater.Set([(TestActor, new Heartbeat(1, 0, 400, 400, 400, Hears: true))], TimeSpan.Zero);
        repeater.IsPeerRunning = isRunning;

        for (var i = 0; i < 50; i++) time.Advance(TimeSpan.FromMilliseconds(100));

        TestActor.Tell("end");
        for (var i = 0; i < repeats; i++) ExpectMsg<Heartbeat>();
        ExpectMsg("end");
    }
}
