using Akka.Zab.Client.Remoting;
using Akka.Zab.Health;
using Akka.Zab.History;
using Akka.Zab.Metrics;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Tests.Health;

/// <summary>How observations over time become states and log lines.</summary>
public class MonitorTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly LogLines _log = new();

    [Fact]
    public void A_finding_is_logged_once_it_lasts_and_when_it_ends()
    {
        var log = new DiagnosisLog(new LimitedLog(_log, _time));
        for (var second = 0; second < 40; second++)
            log.Update(DiagnosisTests.Of(second is < 3 or (> 10 and < 30) ? "1 3=Refused" : "1"), At(second));

        Assert.Collection(
            _log.All,
            line => Assert.StartsWith("Server 3 is down", line),
            line => Assert.StartsWith("No longer true: Server 3 is down", line));
    }

    [Fact]
    public void A_quoted_text_cannot_start_a_line()
    {
        new LimitedLog(_log, _time).Warn("kind", "a\n[ERROR] b\u2028c");
        Assert.Equal(["a [ERROR] b c"], _log.All);
    }

    [Fact]
    public void A_server_is_silent_only_after_the_timeout_and_a_known_cause_is_preferred()
    {
        var record = new ContactRecord();
        record.OnAnswered(null);
        record.OnProbed(At(0));
        Assert.Equal(
            [Contact.Answers, Contact.Pending, Contact.Silent], Array.ConvertAll([0, 1, 3], at => record.At(At(at))));

        record.OnFailed(Contact.Refused, At(4));
        Assert.Equal((Contact.Refused, Contact.Silent), (record.At(At(5)), record.At(At(20))));
        record.OnConnected(At(6));
        Assert.Equal(Contact.Pending, record.At(At(6)));
    }

    [Theory]
    [InlineData(true, 1, 0, false)]
    [InlineData(false, 1, 1, false)]
    [InlineData(false, 3, 1, true)]
    public void Only_the_disks_own_delay_is_reported_and_once_for_all_waiting_writes(
        bool isPaused, int syncs, int warnings, bool isSlow)
    {
        using var pauses = new PauseMonitor(_time);
        var slowness = TimeSpan.Zero;
        var services = new HistoryServices(_time, MemberMetrics.None, pauses.WithoutPauses, took => slowness = took);
        var monitor = new AppendMonitor(HistorySettings.Default, services, _log);

        for (; syncs > 0; syncs--)
        {
            var (startedAt, steps) = (_time.GetTimestamp(), isPaused ? 1 : 48);
            for (var step = 0; step < steps; step++) _time.Advance(At(12) / steps);
            for (var write = 0; write < 300; write++) monitor.End(new BatchAppended(1, 1, default, 0), startedAt);
        }

        Assert.Equal((warnings, isSlow), (_log.All.Count, slowness > TimeSpan.Zero));
    }

    private static TimeSpan At(int second) => TimeSpan.FromSeconds(second);
}
