using Akka.Zab.Protocol;
using Akka.Zab.Server.Cli.Migration;

namespace Akka.Zab.Migration.Tests;

/// <summary>The epochs of moves, moves back and restores, on a simulated clock.</summary>
public sealed class EpochRuleTests
{
    private static readonly DateTimeOffset _start = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Tokens_rise_over_any_sequence_of_moves_and_restores()
    {
        for (var seed = 0; seed < 500; seed++)
        {
            var (random, now) = (new Random(seed), _start);
            List<int> used = [random.Next(100)];
            for (var step = 0; step < 30; step++)
            {
                // The latest data may be used at once, and older data once the clock has reached the epoch in use.
                var source = random.Next(2) == 0 ? used[^1] : used[random.Next(used.Count)];
                if (source != used[^1] || used[^1] - EpochClock.At(now.ToUnixTimeMilliseconds()) > 10)
                    now += EpochClock.TimeUntil(used[^1], now.ToUnixTimeMilliseconds());

                var first = random.Next(3) switch
                {
                    0 => Departing(source, uncommitted: 0).NextEpoch(null, now),
                    1 => Departing(source, uncommitted: null).NextEpoch(null, now),
                    _ => 1 + (int)EpochClock.Skip(source, now.ToUnixTimeMilliseconds(), null),
                };

                Assert.True(first > used[^1], $"Seed {seed}, step {step}: epoch {first} follows {used[^1]}.");
                Assert.Null(EpochClock.Doubt(first - 1, now.ToUnixTimeMilliseconds()));
                used.AddRange(Enumerable.Range(first, random.Next(1, 4)));
                now = now.AddMilliseconds(random.Next(1 << random.Next(8, 26)));
            }
        }
    }

    [Theory]
    [InlineData(-500, null, null)]
    [InlineData(10, null, null)]
    [InlineData(11, null, "Check the clock")]
    [InlineData(10_001, null, "Until 2027-01-01 05:33:31Z")]
    [InlineData(-500, 5, "with --epoch-jump")]
    public void A_move_back_warns_if_it_does_not_follow_the_clock(int lead, int? jump, string? warning)
    {
        var data = Departing(EpochClock.At(_start.ToUnixTimeMilliseconds()) + lead, uncommitted: 0);

        var warnings = data.WithEpochWarning(jump, _start).Warnings;

        Assert.True(data.NextEpoch(jump, _start) > data.LastEpoch);
        if (warning is null) Assert.Empty(warnings);
        else Assert.Contains(warning, Assert.Single(warnings));
    }

    private static DepartingData Departing(int epoch, long? uncommitted) => new(null!, "", epoch, uncommitted, []);
}
