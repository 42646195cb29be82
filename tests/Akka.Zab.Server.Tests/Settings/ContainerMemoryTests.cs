using System.Globalization;
using System.Text.RegularExpressions;
using Akka.Zab.Server.Cli;
using Akka.Zab.Server.Configuration;

namespace Akka.Zab.Server.Tests.Settings;

/// <summary>The refusal of a container that cannot hold a server with a full heap.</summary>
public sealed class ContainerMemoryTests : IDisposable
{
    private readonly TestFolder _folder = new();

    private string Data => Path.Combine(_folder, "data");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(128, 96, true)]
    [InlineData(384, 288, true)]
    [InlineData(256, 145, true)]
    [InlineData(256, 144, false)]
    [InlineData(448, 336, false)]
    // Kubernetes' 500M.
    [InlineData(477, 357, false)]
    [InlineData(1024, 972, false)]
    [InlineData(512, 16_384, true)]
    [InlineData(16_384, 64, false)]
    [InlineData(400, 0, false)]
    public void A_heap_above_the_container_or_too_large_for_a_small_one_is_refused(
        long total, long heap, bool isRefused) =>
        Assert.Equal(isRefused, new ContainerMemory(total, heap).FindRefusal() is not null);

    [Theory]
    [InlineData("chart/values.yaml", @"limits: \{ memory: (\d+)Gi")]
    [InlineData("compose.yaml", @"mem_limit: (\d+)g")]
    public void The_shipped_limits_are_accepted(string file, string gibibytes)
    {
        var limit = Regex.Match(File.ReadAllText(Path.Combine(Repository.Hocon, file)), gibibytes);
        var total = long.Parse(limit.Groups[1].Value, CultureInfo.InvariantCulture) << 10;

        Assert.Null(new ContainerMemory(total, total * 3 / 4).FindRefusal());
    }

    [Theory]
    [Trait("Tier", "System")]
    [InlineData("check")]
    [InlineData("server", "--config")]
    public async Task The_refusal_names_the_limits_and_changes_nothing(params string[] command)
    {
        await using var zab = Start(command, containerMiB: 128);

        await zab.LineAsync("The memory limit of 128 MiB is too small. The heap may take 96 MiB");
        Assert.Equal(ExitCode.Refused, await zab.ExitAsync());
        Assert.DoesNotContain("DOTNET_", zab.Output, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Data));
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task Both_remedies_of_the_refusal_are_accepted()
    {
        await using var refused = Start(["check"], containerMiB: 256, heapLimit: "0xF000000");
        var advice = Regex.Match(await refused.LineAsync("too small"), @"at least (\d+) MiB.*HardLimit=(\w+)").Groups;

        await using var larger = Start(["check"], long.Parse(advice[1].Value, CultureInfo.InvariantCulture));
        await using var lowerHeap = Start(["check"], containerMiB: 256, heapLimit: advice[2].Value);

        Assert.Equal(ExitCode.Ok, await larger.ExitAsync());
        Assert.Equal(ExitCode.Ok, await lowerHeap.ExitAsync());
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task A_small_container_gets_a_lower_heap_limit_than_the_default()
    {
        await using var zab = Start(["server", "--config"], containerMiB: 256);

        // With the default heap of 192 MiB, the start would be refused.
        await zab.LineAsync("ZooKeeper clients");
    }

    /// <summary>The runtime treats this variable as the limit of a container.</summary>
    private ZabProcess Start(string[] command, long containerMiB, string heapLimit = "0")
    {
        var file = Path.Combine(_folder, $"{containerMiB}-{heapLimit}.conf");
        File.WriteAllText(file, "akka.zab.client-port { host = \"127.0.0.1\", port = 0 }");
        var variables = new Dictionary<string, string>
        {
            ["DOTNET_GCTotalPhysicalMemory"] = $"0x{containerMiB << 20:X}",
            ["DOTNET_GCHeapHardLimit"] = heapLimit,
        };
        return ZabProcess.StartWith(variables, [.. command, file, "--data", Data]);
    }
}
