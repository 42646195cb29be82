using Akka.Zab.Pages.Site;

namespace Akka.Zab.Pages.Tests.Frame;

public sealed class BlazorScriptTests
{
    [Fact]
    public void Each_supported_runtime_has_its_own_script_and_a_later_one_gets_the_newest_with_a_warning()
    {
        Assert.NotEqual(ScriptFor(10), ScriptFor(11));
        Assert.Equal(ScriptFor(11), ScriptFor(12));
        Assert.Null(BlazorScript.WarningFor(10) ?? BlazorScript.WarningFor(11));
        Assert.Contains(".NET 12", BlazorScript.WarningFor(12));
    }

    private static string ScriptFor(int runtime)
    {
        using var reader = new StreamReader(
            typeof(BlazorScript).Assembly.GetManifestResourceStream(BlazorScript.ResourceFor(runtime))!);
        return reader.ReadToEnd();
    }
}
