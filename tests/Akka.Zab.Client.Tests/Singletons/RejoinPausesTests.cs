using Akka.Zab.Client.Leadership;

namespace Akka.Zab.Client.Tests.Singletons;

public sealed class RejoinPausesTests
{
    private readonly RejoinPauses _pauses = new();

    [Theory, InlineData(250), InlineData(900)]
    public void A_request_that_fails_again_and_again_causes_only_short_pauses(int termMs) =>
        Assert.Equal([0.1], Throw(times: 100, termMs).Distinct());

    [Fact]
    public void An_instance_that_fails_at_every_request_backs_off() =>
        Assert.Equal([0.1, 0.1, 0.1, 0.1, 1, 0.1, 2, 0.1, 4, 0.1, 8, 0.1, 8], Throw(times: 13, termMs: 10));

    [Fact]
    public void Instances_that_work_for_a_while_end_the_backoff()
    {
        Throw(times: 13, termMs: 10);

        Assert.Equal([0.1], Throw(times: 3, termMs: 900).Distinct());
        Assert.Equal([0.1, 0.1, 0.1, 1], Throw(times: 4, termMs: 10));
    }

    [Fact]
    public void An_instance_that_stops_or_cannot_start_gets_no_short_pause()
    {
        Throw(times: 1, termMs: 900);

        Assert.Equal(
            [1, 2, 4, 8, 8], Enumerable.Range(0, 5).Select(_ => _pauses.After(TimeSpan.FromSeconds(1)).TotalSeconds));
    }

    [Fact]
    public void An_instance_that_has_handled_a_request_ends_the_backoff()
    {
        Throw(times: 13, termMs: 10);

        _pauses.NoteProgress();

        Assert.Equal([0.1, 0.1, 0.1, 0.1, 1], Throw(times: 5, termMs: 10));
    }

    [Fact]
    public void Only_a_term_that_can_afford_to_fail_inherits_requests()
    {
        List<bool> inherits = [];
        for (var term = 0; term < 8; term++)
        {
            inherits.Add(_pauses.AllowsAnotherFailure(TimeSpan.Zero));
            Throw(times: 1, termMs: 0);
        }

        Assert.Equal([true, true, true, false, false, false, false, false], inherits);
        Assert.True(_pauses.AllowsAnotherFailure(TimeSpan.FromSeconds(1)));
    }

    private double[] Throw(int times, int termMs) =>
    [
        .. Enumerable.Range(0, times).Select(_ =>
        {
            _pauses.NoteException();
            return _pauses.After(TimeSpan.FromMilliseconds(termMs)).TotalSeconds;
        }),
    ];
}
