using Akka.Zab.Client;
using Akka.Zab.Server.Cli.History;

namespace Akka.Zab.Server.Tests.History;

public sealed class HistoryServerTests
{
    [Fact]
    public async Task The_server_with_the_most_history_is_chosen()
    {
        await using var without = await AdminServer.StartAsync("akka.zab.history.retention = off");
        await using var with = await AdminServer.StartAsync();

        var chosen = await HistoryServer.SortAsync(
            $"{without.Clients},{with.Clients}/app",
            static (servers, stop) => ZabClient.ConnectAsync(servers, cancellation: stop), Timeout.InfiniteTimeSpan, default);

        Assert.Equal($"{with.Clients},{without.Clients}/app", chosen);
    }
}
