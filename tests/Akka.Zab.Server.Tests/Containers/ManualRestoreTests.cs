using Akka.Zab.Server.Tests.Dependents;

namespace Akka.Zab.Server.Tests.Containers;

/// <summary>The manual's commands for a restore in Kubernetes, pasted into a shell.</summary>
[Trait("Tier", "System")]
public class ManualRestoreTests
{
    [OptInFact(ImageTests.Switch)]
    public async Task No_server_starts_on_old_or_empty_data_after_a_step_has_failed()
    {
        var commands = $"\ncd '{Repository.Hocon}/chart'\n{ManualSecrets.Page.BlockWith("--prepare")}";

        Assert.Contains("apply", await RunAsync(failing: "nothing"));
        foreach (var step in (string[])["--prepare?/backups", "zab-1*--empty", "zab-2*--empty", "--finish"])
            Assert.DoesNotContain("apply", await RunAsync(step));

        async Task<string> RunAsync(string failing)
        {
            var kubectl = $$"""kubectl() { echo "$1"; case "$*" in *{{failing}}) return 1; esac; }""";
            return (await new Command("/bin/sh", "-c", kubectl + commands).RunAsync()).Output;
        }
    }
}
