using Akka.Zab.Client.Remoting;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Tests.Remoting;

public sealed class LimitedLogTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly List<string> _lines = [];
    private readonly LimitedLog _log;

    public LimitedLogTests() => _log = new LimitedLog((_, _, line) => _lines.Add(line), _time);

    [Fact]
    public void Intervals_double_up_to_an_hour_and_start_afresh_after_a_quiet_time()
    {
        for (var minute = 0; minute < 190; minute++, _time.Advance(TimeSpan.FromMinutes(1)))
            _log.Warn("a", $"{minute}");
        _time.Advance(TimeSpan.FromMinutes(5));
        _log.Warn("a", "again");

        Assert.Equal("0 1 3 7 15 31 63 123 183 again", string.Join(' ', _lines.Select(line => line.Split(' ')[0])));
        Assert.Equal("7 (Similar lines suppressed: 3.)", _lines[3]);
    }

    [Fact]
    public void An_end_is_logged_only_after_a_start_and_flapping_is_bounded()
    {
        for (var i = 0; i < 100; i++)
        {
            _log.End("a", "up");
            _log.Warn("a", "down");
        }
        Assert.Equal("down up down up down up down up", string.Join(' ', _lines));

        _time.Advance(TimeSpan.FromMinutes(1));
        _log.Warn("a", "down");
        Assert.Equal("down (Similar lines suppressed: 96.)", _lines[^1]);
    }

    [Fact]
    public void Each_culprit_is_named_and_a_crowd_hides_no_other_kind()
    {
        foreach (var host in "xxyxy") _log.Warn("a", $"{host}", culprit: $"{host}");
        Assert.Equal(["x", "y (Similar lines suppressed: 1.)"], _lines);

        for (var i = 0; i < 200; i++) _log.Warn("a", "refused", culprit: $"{i}");
        Assert.Equal(LimitedLog.MaxKinds, _lines.Count);
        _log.Warn("b", "another kind", culprit: "z");
        Assert.Equal("another kind", _lines[^1]);
    }

    [Fact]
    public void Too_many_kinds_share_one_limit_until_others_are_quiet()
    {
        for (var round = 1; round <= 2; round++, _time.Advance(TimeSpan.FromMinutes(5)))
        {
            for (var i = 0; i < 200; i++) _log.Warn($"{round} {i}", "refused");
            Assert.Equal(round * (LimitedLog.MaxKinds + 1), _lines.Count);
        }
    }
}
