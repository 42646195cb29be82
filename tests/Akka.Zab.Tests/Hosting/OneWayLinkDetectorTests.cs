using Akka.Actor;
using Akka.Zab.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Tests.Hosting;

public class OneWayLinkDetectorTests
{
    private static readonly Address Voter = new("akka.tcp", "zab", "host2", 4051);

    private readonly FakeTimeProvider _time = new();
    private readonly OneWayLinkDetector _probes;

    public OneWayLinkDetectorTests() => _probes = new OneWayLinkDetector(_time);

    [Fact]
    public void A_server_that_votes_and_answers_no_probe_is_overdue() => Assert.Equal(
        [false, false, true, false, false, true], [Vote(0), Vote(300), Vote(300), Vote(0), Vote(300), Vote(300)]);

    [Fact]
    public void A_server_that_answers_keeps_its_connections()
    {
        for (var i = 0; i < 5; i++)
        {
            Assert.False(Vote(2_000));
            _probes.Answered(Voter);
        }
    }

    [Fact]
    public void A_probe_that_was_lost_in_an_earlier_election_does_not_count() =>
        Assert.Equal([false, false], [Vote(0), Vote(60_000)]);

    private bool Vote(int afterMs)
    {
        _time.Advance(TimeSpan.FromMilliseconds(afterMs));
        return _probes.IsOverdueAtVote(Voter);
    }
}
