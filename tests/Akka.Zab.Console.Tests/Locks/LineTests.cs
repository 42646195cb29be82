using Akka.Zab.Client.Recipes;
using Akka.Zab.Pages.Locks;
using static Akka.Zab.Pages.Tests.Locks.Lines;

namespace Akka.Zab.Pages.Tests.Locks;

/// <summary>Whose turn it is.</summary>
public sealed class LineTests
{
    [Theory]
    [InlineData("exclusive-0123456789abcdef0123456789abcdef-0000000007", "Lock", "exclusive", 7)]
    [InlineData("exclusive-0123456789abcdef0123456789abcdef-__WRIT__-lock-0000000007", "Lock", "exclusive", 7)]
    [InlineData("shared-0123456789abcdef0123456789abcdef-__READ__0000000006-rlock-0000000007", "Lock", "shared", 7)]
    [InlineData("exclusive-0123456789abcdef0123456789abcdef-latch--lock-0000000007", "Election", "exclusive", 7)]
    [InlineData("shared-0123456789abcdef0123456789abcdef-of3-0000000007", "Lock", "shared", 7)]
    [InlineData("upgradeable-0123456789abcdef0123456789abcdef-0000000007", "Lock", "upgradeable", 7)]
    [InlineData("_c_5b1c04ff-5b0c-4c9b-9a8b-0123456789ab-lock-0000000012", "Lock", "exclusive", 12)]
    [InlineData("_c_5b1c04ff-5b0c-4c9b-9a8b-0123456789ab-latch-0000000012", "Election", "exclusive", 12)]
    [InlineData("_c_5b1c04ff-5b0c-4c9b-9a8b-0123456789ab-lease-0000000012", "Semaphore", "shared", 12)]
    [InlineData("_c_5b1c04ff-5b0c-4c9b-9a8b-0123456789ab-__READ__0000000003", "Lock", "shared", 3)]
    [InlineData("_c_5b1c04ff-5b0c-4c9b-9a8b-0123456789ab-__WRIT__0000000003", "Lock", "exclusive", 3)]
    [InlineData("0123456789abcdef0123456789abcdef__lock__0000000001", "Lock", "exclusive", 1)]
    [InlineData("0123456789abcdef0123456789abcdef__rlock__-2147483648", "Lock", "shared", int.MinValue)]
    public void Places_are_known_by_their_names(string name, string line, string kind, int place)
    {
        var found = Place.Parse(name);

        Assert.Equal(new Ticket(name, kind, place), found?.Ticket);
        Assert.Equal(line, $"{found?.Kind}");
    }

    [Theory]
    [InlineData("payments-1")]
    [InlineData("task-0000000001")]
    [InlineData("0123456789abcdef0123456789abcdef")]
    public void Others_are_no_places(string name) => Assert.Null(Place.Parse(name));

    [Fact]
    public void The_first_has_it_and_the_next_is_next()
    {
        var line = Line.Of("/locks/stock", LineKind.Lock, [One("b", 2), One("c", 3), One("a", 1)]);

        Assert.Equal(["a"], line.Holders.Select(static one => one.Client));
        Assert.Equal(["b", "c"], line.Waiting.Select(static one => one.Client));
    }

    [Fact]
    public void Readers_have_it_together_until_a_writer_stands_before_them()
    {
        var line = Line.Of("/locks/stock", LineKind.Lock,
            [One("a", 1, LockRules.Shared), One("b", 2, LockRules.Shared), One("c", 3), One("d", 4, LockRules.Shared)]);

        Assert.Equal(["a", "b"], line.Holders.Select(static one => one.Client));
        Assert.Equal(["b", "a"], line.Before(line.Waiting[0]).Select(static one => one.Client));
        Assert.Equal(["c"], line.Before(line.Waiting[1]).Select(static one => one.Client));
    }

    [Fact]
    public void A_counter_that_has_run_over_goes_on() => Assert.Equal(
        ["a"], Line.Of("/l", LineKind.Lock, [One("b", int.MinValue), One("a", int.MaxValue)]).Holders.Select(static one => one.Client));
}
