namespace Akka.Zab.Admin.Tests;

[Trait("Tier", "System")]
public sealed class ConsoleWarningTests
{
    [Fact]
    public async Task The_statistics_have_the_disk_that_the_monitor_has_measured()
    {
        await using var server = await AdminServer.StartAsync();
        var statistics = new Pages.Ensemble.LocalStatistics(server.Pages);

        var report = await Poll.ForAsync(
            async () => (await statistics.ReportAsync())?.Report, one => one?.DiskSize > 0, Hang.Limit);

        Assert.InRange(report!.Disk, 1, report.DiskSize - 1);
    }

    [Fact]
    public async Task The_first_page_shows_failing_backups_an_expiring_certificate_and_a_repair()
    {
        using var authority = new Authority();
        var file = authority.File(authority.Sign("CN=server", DateTimeOffset.UtcNow.AddDays(5.5)));
        var damaged = Directory.CreateDirectory($"{file}-data/damaged-20260101T000000Z");
        await using var server = await AdminServer.StartAsync(
            $$"""
            akka.zab { data-dir = "{{damaged.Parent}}", backup.folder = "{{file}}/not-a-folder" }
            akka.zab.client-port.tls {
              enabled = on, host = "127.0.0.1", port = 0, client-certificates = none
              certificate { path = "{{file}}", password = {{Authority.Password}} }
            }
            """,
            hasPages: true);

        var page = await Poll.ForAsync(
            async () => (await server.AskAsync("/", ("Accept", "text/html"))).Text,
            text => text.Contains("3 warnings"), Hang.Limit, intervalMs: 500);

        Assert.Matches($"(?s)Backups are failing.*expires in 5 days.*{damaged.Name}", page);
    }
}
