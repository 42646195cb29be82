using Akka.Zab.Pages.Site;

namespace Akka.Zab.Pages.Tests.Frame;

public sealed class BlazorScriptTests
{
    [Fact]
    public void Only_a_later_runtime_gets_a_warning()
    {
        Assert.Null(BlazorScript.WarningFor(11));
        Assert.Contains(".NET 12", BlazorScript.WarningFor(12));
    }
}
