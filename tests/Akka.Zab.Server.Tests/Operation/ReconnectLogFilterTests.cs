using Akka.Event;
using Akka.Zab.Server.Host.Logs;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Server.Tests.Operation;

public sealed class ReconnectLogFilterTests
{
    [Fact]
    public void A_failed_connection_is_logged_once_a_minute_for_each_address_and_other_lines_always()
    {
        var time = new FakeTimeProvider();
        var filter = new ReconnectLogFilter(time);
        string[] lines = ["AssociationError [a]", "AssociationError [b]", "AssociationError [a]", "other", "other"];

        Assert.Equal([true, true, false, true, true], lines.Select(Keeps).ToArray());
        time.Advance(TimeSpan.FromMinutes(1));
        Assert.True(Keeps(lines[0]));

        bool Keeps(string text) =>
            filter.ShouldKeepMessage(new Warning("remoting", typeof(object), text)) == LogFilterDecision.Keep;
    }
}
