using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests;

/// <summary>Whom a ticket waits for. A line is written as kinds and places: <c>s1 x2 s3</c>.</summary>
public class LockRulesTests
{
    private const string Id = "0123456789abcdef0123456789abcdef";

    [Theory]
    [InlineData("x1", "x1", null)]
    [InlineData("x1 x2 x3", "x3", "x2")]
    [InlineData("x2 x3", "x2", null)]
    public void In_a_plain_line_each_waits_for_the_one_before(string line, string mine, string? before) =>
        Assert.Equal(before, Waits(line, mine));

    [Theory]
    [InlineData("s1 s2 s3", "s3", null)]
    [InlineData("s1 x2 s3 s4", "s4", "x2")]
    [InlineData("x1 s2 x3 s4", "s4", "x3")]
    [InlineData("s1 x2", "x2", "s1")]
    [InlineData("x1 s2 x3", "x3", "s2")]
    [InlineData("u1 s2", "s2", null)]
    [InlineData("s1 u2", "u2", null)]
    [InlineData("u1 s2 u3", "u3", "u1")]
    [InlineData("x1 u2", "u2", "x1")]
    [InlineData("u1 x2", "x2", "u1")]
    [InlineData("u1 g2 s3", "s3", "g2")] // who upgrades keeps new readers out
    [InlineData("s1 u2 s3 g4", "g4", "s3")] // and waits for those who read
    [InlineData("s1 u2 x3 s4 g5", "g5", "s1")] // but not for readers behind a writer, who waits for him
    [InlineData("u1 x2 s3 g4", "g4", null)]
    [InlineData("u1 x2 g3 g4", "g4", "g3")] // who upgrades twice waits for himself
    public void Readers_writers_and_those_who_may_become_writers(string line, string mine, string? before) =>
        Assert.Equal(before, Waits(line, mine));

    [Theory]
    [InlineData($"exclusive-{Id}-0000000007", "exclusive", 7)]
    [InlineData($"shared-{Id}--2147483648", "shared", int.MinValue)]
    [InlineData($"shared-{Id}-__READ__-rlock--000000005", "shared", -5)]
    [InlineData($"upgradeable-{Id}-__WRIT__0000000006-lock-0000000007", "upgradeable", 7)]
    [InlineData("_c_5b1c04ff-5b0c-4c9b-9a8b-0123456789ab-lock-0000000012", "exclusive", 12)]
    [InlineData("_c_5b1c04ff-5b0c-4c9b-9a8b-0123456789ab-__READ__0000000012", "shared", 12)]
    [InlineData($"{Id}__rlock__-2147483648", "shared", int.MinValue)]
    [InlineData("x-72057594037927936-0000000003", "exclusive", 3)]
    public void A_ticket_is_read_from_its_name(string name, string kind, int place) =>
        Assert.Equal(new WaitNode(name, kind, place), WaitNode.Parse(name));

    [Theory]
    [InlineData("lock")]
    [InlineData("a-b-c")]
    [InlineData("-1")]
    [InlineData("eu-west-1")]
    [InlineData("2024-01-02")]
    [InlineData("block-0000000001")]
    [InlineData("shared-config-0000000001")]
    [InlineData($"job-{Id}-0000000001")]
    public void What_is_no_ticket_is_passed_over(string name) => Assert.Null(WaitNode.Parse(name));

    [Fact]
    public void A_line_whose_counter_has_run_over_stays_in_order() =>
        Assert.Equal(
            ["x-1-2147483646", "x-2-2147483647", "x-3--2147483648"],
            WaitingLine.Order(["x-3--2147483648", "x-1-2147483646", "other", "x-2-2147483647"])
                .Select(ticket => ticket.Name));

    [Fact]
    public void An_upgrade_does_not_wait_for_foreign_readers_that_wait_for_its_upgradeable_hold()
    {
        var line = WaitingLine.Order(
            ["a__READ__0000000001", $"upgradeable-{Id}-0000000002", "b__READ__0000000003", $"upgrading-{Id}-0000000004"]);

        Assert.Equal(line[0], new QueueListing(line, default).BlockerOf(line[^1]));
    }

    [Theory]
    [InlineData(9, null, true)]
    [InlineData(3, null, false)]
    [InlineData(3, 2, false)]
    [InlineData(3, 3, true)]
    [InlineData(3, 5, true)]
    [InlineData(9, 6, false)]
    public void A_sort_key_lies_between_Curators_earlier_nodes_and_the_own_sequence_number(int curator, int? key, bool isRight)
    {
        var mine = WaitNode.Parse($"exclusive-{Id}-{NodeTags.Lock(NodeTags.Writer, key)}0000000005")!;
        var listing = new QueueListing(WaitingLine.Order([mine.Name, $"a__WRIT__{curator:D10}"]), default);

        Assert.Equal(isRight, listing.IsSortedRight(mine, key));
    }

    [Theory]
    [InlineData("s1 u3 g4", "s1", false)]
    [InlineData("s1 u2 s4 g5", "s4", false)]
    [InlineData("u1 s2 g3", "s2", false)]
    [InlineData("u1 u2 s3 s5 g6", "s5", false)]
    [InlineData("u1 s3 g4", "s3", true)]
    [InlineData("u1 u2 s4 s5 g6", "s5", true)]
    [InlineData("x2 g3", "x2", false)]
    public void An_upgrade_can_have_overtaken_only_readers_behind_a_gap(string text, string mine, bool expected) =>
        Assert.Equal(expected, LockRules.MayBeOvertaken(Parse(text), Parse(mine)[0]));

    private static List<WaitNode> Parse(string text) =>
        [.. text.Split(' ').Select(static word => new WaitNode(word, Kind(word[0]), word[1] - '0'))];

    private static string? Waits(string text, string mine)
    {
        var line = Parse(text);
        return new QueueListing(line, default).BlockerOf(line.Single(ticket => ticket.Name == mine))?.Name;
    }

    private static string Kind(char letter) => letter switch
    {
        's' => LockRules.Shared,
        'u' => LockRules.Upgradeable,
        'g' => LockRules.Upgrading,
        _ => LockRules.Exclusive,
    };
}
