using Akka.Zab.FailoverApp;
using static Akka.Zab.FailoverApp.OverlapKind;

namespace Akka.Zab.Nemesis.SeedNodes;

/// <summary>A history lists the events of one key, each as <c>SECOND NODE KIND [TOKEN]</c>.</summary>
public sealed class OverlapsTests
{
    [Theory]
    [InlineData("0 1 Started 5, 1 1 Stopped 5, 2 2 Started 6")]
    [InlineData("0 1 Started 5, 1 1 Exited, 2 2 Started 6")]
    [InlineData("0 1 Started 5, 2 2 Started 6, 3 1 Stopped 5", RanTogether)]
    [InlineData("0 1 Started 5, 2 2 Started 6, 3 1 Exited", RanTogether)]
    [InlineData("0 1 Started 5, 2 1 Started 6, 3 1 Stopped 5", RanTogether)]
    [InlineData("0 1 Started 5, 2 2 Started 6", RanTogether)]
    [InlineData("0 1 Started 5, 1 1 Stopped 5, 2 2 Started 4", TokenFell)]
    [InlineData("0 1 Started 5, 1 1 Stopped 5, 2 2 Started 5", TokenShared)]
    public void An_instance_ends_before_one_with_a_higher_token_starts(string history, params OverlapKind[] expected) =>
        Assert.Equal(expected, Find(ActorKeys.Singleton, history));

    [Theory]
    [InlineData("0 1 Started 5, 1 1 Frozen, 11 2 Started 6, 20 1 Resumed, 21 1 Stopped 5")]
    [InlineData("0 1 Started 5, 1 1 Frozen, 10 1 Resumed, 11 2 Started 6, 12 1 Stopped 5")]
    [InlineData("1 1 Frozen, 11 2 Started 6, 20 1 Resumed, 21 1 Started 5, 22 1 Stopped 5")]
    [InlineData("0 1 Started 5, 1 1 Frozen, 11 2 Started 5, 20 1 Resumed, 21 1 Stopped 5", RanTogether)]
    [InlineData("0 1 Started 5, 1 1 Frozen, 11 2 Started 4, 20 1 Resumed, 21 1 Stopped 5", TokenFell)]
    [InlineData("0 1 Started 5, 1 1 Frozen, 2 1 Resumed, 11 2 Started 6, 12 1 Stopped 5", RanTogether)]
    [InlineData("0 1 Started 5, 1 2 Started 6, 2 1 Frozen, 20 1 Resumed, 21 1 Stopped 5", RanTogether)]
    [InlineData("0 1 Started 5, 1 3 Frozen, 11 2 Started 6, 20 3 Resumed, 21 1 Stopped 5", RanTogether)]
    [InlineData("1 1 Frozen, 11 2 Started 6, 20 1 Resumed, 30 1 Started 5", TokenFell)]
    public void A_freeze_excuses_only_the_lower_token_that_was_replaced_during_it(
        string history, params OverlapKind[] expected) => Assert.Equal(expected, Find(ActorKeys.Singleton, history));

    [Theory]
    [InlineData("0 1 Started 5, 1 1 Rejected, 8 2 Started 6, 21 1 Stopped 5")]
    [InlineData("0 1 Started 5, 1 1 Rejected, 8 2 Started 6, 27 1 Stopped 5", RanTogether)]
    [InlineData("0 1 Started 5, 1 2 Started 6, 2 1 Rejected, 21 1 Stopped 5", RanTogether)]
    [InlineData("0 1 Started 5, 1 3 Rejected, 8 2 Started 6, 21 1 Stopped 5", RanTogether)]
    [InlineData("1 1 Rejected, 8 2 Started 6, 9 1 Started 5, 21 1 Stopped 5", TokenFell)]
    public void A_firewall_excuses_only_a_stop_with_the_lease(string history, params OverlapKind[] expected) =>
        Assert.Equal(expected, Find(ActorKeys.Singleton, history));

    [Theory]
    [InlineData("0 1 Started, 1 1 Stopped, 2 2 Started")]
    [InlineData("0 1 Started, 1 1 Frozen, 11 2 Started, 20 1 Exited")]
    [InlineData("0 1 Started, 1 1 Frozen, 11 2 Started, 20 1 Resumed, 21 1 Exited", RanTogether)]
    public void An_instance_without_a_token_may_not_resume(string history, params OverlapKind[] expected) =>
        Assert.Equal(expected, Find(ActorKeys.Singleton, history));

    [Theory]
    [InlineData("entity1")]
    [InlineData(ActorKeys.Fenced, TokenShared)]
    public void Only_a_leased_actor_may_restart_with_its_token(string key, params OverlapKind[] expected) =>
        Assert.Equal(expected, Find(key, "0 1 Started 5, 1 1 Stopped 5, 2 1 Started 5"));

    [Fact]
    public void Different_keys_run_together() => Assert.Empty(
        Overlaps.Find([.. Parse("entity1", "0 1 Started 5"), .. Parse("entity2", "1 2 Started 4")]));

    private static IEnumerable<OverlapKind> Find(string key, string history) =>
        Overlaps.Find([.. Parse(key, history)]).Select(overlap => overlap.Kind);

    internal static IEnumerable<NodeEvent> Parse(string key, string history) =>
        from words in history.Split(", ").Select(one => one.Split(' '))
        select new NodeEvent(
            TimeSpan.FromSeconds(int.Parse(words[0])), int.Parse(words[1]), Enum.Parse<EventKind>(words[2]), key,
            long.Parse(words.ElementAtOrDefault(3) ?? "0"));
}
