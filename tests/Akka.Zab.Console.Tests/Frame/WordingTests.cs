using Akka.Zab.Client;
using Akka.Zab.Pages.Frame;

namespace Akka.Zab.Pages.Tests.Frame;

public sealed class WordingTests
{
    [Theory]
    [InlineData(ZabError.OperationTimeout, "Server 3 may or may not have been removed")]
    [InlineData(ZabError.ConnectionLoss, "Server 3 may or may not have been removed")]
    [InlineData(ZabError.NoAuth, "Server 3 was not removed: Why.")]
    public void An_unknown_outcome_is_not_called_a_failure(ZabError error, string report) =>
        Assert.StartsWith(report, Failure.Report(new("Why.", error), "Server 3", "removed"));

    [Fact]
    public void A_zxid_is_shown_as_the_commands_and_errors_show_it() =>
        Assert.Equal("0x10000006e", Display.Zxid((1L << 32) + 110));

    [Theory]
    [InlineData("a b", true)]
    [InlineData(" a  b ", true)]
    [InlineData("ab", false)]
    [InlineData("", false)]
    public void A_typed_name_need_not_repeat_its_spaces(string typed, bool matches) =>
        Assert.Equal(matches, TypedName.Matches(typed, "a \u00a0b"));
}
