using Akka.Zab.Repo.Tests.Containers.Chart;

namespace Akka.Zab.Repo.Tests;

/// <summary>Tests start this assembly as a program when they need a separate process.</summary>
internal static class Program
{
    public const string StartsServers = "start-servers";

    private static async Task<int> Main(string[] arguments)
    {
        switch (arguments)
        {
            case [StartsServers]:
                await (await ServerProcesses.StartAsync()).DisposeAsync();
                return 0;
            case [ChartApplication.Mode, var address, var servers, var seeds]:
                await ChartApplication.RunAsync(address, servers, seeds);
                return 0;
            default:
                return 64;
        }
    }
}
