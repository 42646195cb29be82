using System.Diagnostics.Metrics;
using System.Text.RegularExpressions;
using Akka.Zab.Admin.Commands;
using Akka.Zab.Admin.Metrics;
using Akka.Zab.Client;
using Akka.Zab.Server.Tests.Examples;

namespace Akka.Zab.Server.Tests.Admin;

/// <summary>The tables of the HTTP and metrics reference pages, compared with what the code publishes.</summary>
[Trait("Tier", "System")]
public sealed partial class ReferencePageTests
{
    [Fact]
    public void The_HTTP_page_lists_exactly_the_commands_and_aliases() => Assert.Equal(
        AdminCommands.ByName.Keys.Order(),
        Rows("http.md", "| Command | Aliases", "| Command | Missing").SelectMany(static row => Names(row[0] + row[1])).Order());

    [Fact]
    public async Task The_metrics_page_lists_exactly_the_metrics_of_server_and_client()
    {
        await using var server = await AdminServer.StartAsync();
        await using var zab = await ZabClient.ConnectAsync(server.Clients);
        await zab.ExistsAsync("/");
        // A scrape would omit metrics that have no value on a standalone server, so the instruments are listed instead.
        var instruments = new List<Instrument>();
        using (var listener = new MeterListener { InstrumentPublished = (instrument, _) => { lock (instruments) instruments.Add(instrument); } })
            listener.Start();

        var documented = Rows("metrics.md", "## Server", "### .NET runtime").SelectMany(static row =>
            Names(row[0].Contains('`') ? row[0] : row[2]).Select(name => $"{name} {row[1].Trim()}"));
        Assert.Equal(
            Of(ZabMetrics.MeterName).Select(static instrument => new MetricFamily(instrument))
                .Select(static family => $"{family.Name} {family.Type}").Distinct().Order(),
            documented.Order());
        Assert.Equal(
            Of(ZabTelemetry.MeterName).Select(static instrument => instrument.Name).Order(),
            Rows("metrics.md", "## Client\n", "All have").SelectMany(static row => Names(row[0])).Order());

        Instrument[] Of(string meter)
        {
            lock (instruments) return [.. instruments.Where(instrument => instrument.Meter.Name == meter)];
        }
    }

    /// <summary>Returns the cells of all table rows between two texts of a page.</summary>
    static IEnumerable<string[]> Rows(string page, string from, string to)
    {
        var text = File.ReadAllText(Path.Combine(Repository.Folder, "src", "docs", "reference", page));
        return text[text.IndexOf(from, StringComparison.Ordinal)..text.IndexOf(to, StringComparison.Ordinal)].Split('\n')
            .Where(static line => line.StartsWith('|')).Select(static line => line.Split('|')[1..]);
    }

    static IEnumerable<string> Names(string cell) => Code().Matches(cell).Select(static match => match.Groups[1].Value);

    [GeneratedRegex("`([^`]+)`")]
    private static partial Regex Code();
}
