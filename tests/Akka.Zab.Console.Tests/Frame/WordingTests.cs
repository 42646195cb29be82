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
    public void Only_the_zxids_of_a_message_take_the_form_of_the_console() => Assert.Equal(
        "/0x1f of session 0x2a was set by zxid 2·45 (zxid 1·4,096).",
        ZxidText.InConsoleForm("/0x1f of session 0x2a was set by zxid 0x20000002d (zxid 0x100001000)."));

    [Theory]
    [InlineData("a b", true)]
    [InlineData(" a  b ", true)]
    [InlineData("ab", false)]
    [InlineData("", false)]
    public void A_typed_name_need_not_repeat_its_spaces(string typed, bool matches) =>
        Assert.Equal(matches, TypedName.Matches(typed, "a \u00a0b"));
}
