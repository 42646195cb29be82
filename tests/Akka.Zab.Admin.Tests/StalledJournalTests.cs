using System.Net;
using Akka.Zab.Client;
using Akka.Zab.Hosting;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Zab.Admin.Tests;

[Trait("Tier", "System")]
public sealed class StalledJournalTests
{
    [Fact]
    public async Task Probes_and_status_name_a_stalled_journal_until_it_resumes()
    {
        using var timeout = new CancellationTokenSource(Hang.Limit);
        await using var server = await AdminServer.StartAsync();
        var member = server.Pages.Member;
        var services = new ServiceCollection().AddLogging().AddSingleton(member);
        services.AddHealthChecks().AddZabMember();
        await using var provider = services.BuildServiceProvider();
        await using var client = await ZabClient.ConnectAsync(server.Clients);
        await using var other = new SqliteConnection(
            $"Data Source={Path.Combine(member.Settings.DataFolder, "journal.db")};Pooling=false");
        await other.OpenAsync(timeout.Token);
        await using var writeLock = other.BeginTransaction(deferred: false);

        // The journal needs its database only for the next file of its tail.
        var write = Task.Run(async () =>
        {
            for (var i = 0; i < 6; i++) await client.CreateAsync($"/waits-{i}", new byte[1_000_000]);
        });
        await Poll.UntilAsync(
            async () => (await server.AskAsync("/health/ready")).Status != HttpStatusCode.OK, Hang.Limit);

        Assert.Contains("its journal has been stalled", (await server.AskAsync("/health/ready")).Text);
        Assert.Equal(HttpStatusCode.OK, (await server.AskAsync("/health/live")).Status);
        var health = await provider.GetRequiredService<HealthCheckService>().CheckHealthAsync(timeout.Token);
        Assert.Equal(HealthStatus.Unhealthy, health.Entries["zab-member-ready"].Status);
        Assert.Equal(HealthStatus.Healthy, health.Entries["zab-member-live"].Status);
        var (exitCode, output) = await ZabProcess.RunAsync("status", "--servers", server.Clients);
        Assert.Contains($"{server.Clients}: its journal has been stalled", output);
        Assert.Equal(1, exitCode);

        await writeLock.RollbackAsync(timeout.Token);
        await write.WaitAsync(timeout.Token);
        Assert.Equal(HttpStatusCode.OK, (await server.AskAsync("/health/ready")).Status);
    }
}
