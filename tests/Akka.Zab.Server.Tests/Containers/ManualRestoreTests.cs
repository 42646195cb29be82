using Akka.Zab.Server.Tests.Dependents;

namespace Akka.Zab.Server.Tests.Containers;

/// <summary>The manual's commands for a restore in Kubernetes, pasted into a shell.</summary>
[Trait("Tier", "System")]
public class ManualRestoreTests
{
    [OptInFact(ImageTests.Switch)]
    public async Task No_server_starts_on_old_or_empty_data_after_a_step_has_failed()
    {
        var page = await File.ReadAllTextAsync(Path.Combine(Repository.Folder, "src/docs/operate/deployment.md"));
        var commands = page.Split("```").Single(block => block.Contains("./zab restore"))["sh".Length..];

        Assert.Contains("apply", await RunAsync(failing: "nothing"));
        foreach (var step in (string[])["zab-0*mv", "zab-1*mv", "zab-2*mv", "restore"])
            Assert.DoesNotContain("apply", await RunAsync(step));

        async Task<string> RunAsync(string failing)
        {
            var kubectl = $$"""kubectl() { echo "$1"; case "$*" in *{{failing}}*) return 1; esac; }""";
            return (await new Command("/bin/sh", "-c", kubectl + commands).RunAsync()).Output;
        }
    }
}
