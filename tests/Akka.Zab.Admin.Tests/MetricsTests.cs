using System.Diagnostics.Metrics;
using System.Globalization;
using Akka.Zab.Admin.Metrics;
using Akka.Zab.Client;

namespace Akka.Zab.Admin.Tests;

[Trait("Tier", "System")]
public class MetricsTests(SharedAdminServer shared) : IClassFixture<SharedAdminServer>
{
    /// <summary>Names in the expressions of ZooKeeper's example alert rules and of Grafana's dashboard 10465.</summary>
    private static string[] Wanted =>
        File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "zookeeper-metrics.txt"));

    [Fact]
    public async Task Dashboards_and_alert_rules_for_ZooKeeper_find_every_metric()
    {
        await using var server = await AdminServer.StartAsync();

        var values = await ReadAsync(server);

        Assert.Equal([], Wanted.Except(values.Keys));
    }

    [Fact]
    public async Task Gauges_are_read_outside_the_thread_pool_because_they_wait_for_actors()
    {
        using var registry = new MetricsRegistry(1000);
        using var meter = new Meter(ZabMetrics.MeterName, null, [new("server", 1000)]);
        meter.CreateObservableGauge(
            "on_pool", static () => Thread.CurrentThread.IsThreadPoolThread ? 1 : 0, description: "1 in the pool.");

        Assert.Contains("\non_pool 0\n", await Task.Run(registry.WriteAsync));
    }

    [Fact]
    public async Task The_output_is_valid_Prometheus_text()
    {
        var server = shared.Server;
        await using var zab = await ZabClient.ConnectAsync(server.Clients);
        // The znode's name becomes a label value, which must be escaped.
        await zab.CreateAsync("""/of "Ann" \ Bob""", new byte[1000]);

        var (_, text) = await server.AskAsync("/metrics");

        Assert.Empty(PrometheusText.Faults(text));
        Assert.Contains("""write_per_namespace_count{key="of \"Ann\" \\ Bob"} 1""", text);
        // Dashboards that were made for ZooKeeper ask for these.
        foreach (var quantile in (string[])["0.5", "0.9", "0.99"]) Assert.Contains($"updatelatency{{quantile=\"{quantile}\"}} ", text);
        Assert.Contains("# HELP zab_leading 1 while this server leads, otherwise 0.\n", text);
    }

    [Fact]
    public async Task Client_requests_change_the_metrics()
    {
        await using var server = await AdminServer.StartAsync();
        var before = await ReadAsync(server);
        await using (var zab = await ZabClient.ConnectAsync(server.Clients))
        {
            await zab.CreateAsync("/a", new byte[1000]);
            await zab.SetDataAsync("/a", new byte[2000]);
            await zab.GetDataAsync("/a");

            var after = await ReadAsync(server);

            Assert.Equal(before["znode_count"] + 1, after["znode_count"]);
            Assert.Equal(1, after["num_alive_connections"]);
            Assert.Equal(1, after["global_sessions"]);
            Assert.True(after["approximate_data_size"] >= before["approximate_data_size"] + 2000);
            // The session, the znode, its data.
            Assert.True(after["proposal_count"] >= before["proposal_count"] + 3);
            Assert.True(after["commit_count"] >= before["commit_count"] + 3);
            Assert.True(after["fsynctime_count"] > before["fsynctime_count"]);
            Assert.True(after["fsynctime_sum"] > 0);
            Assert.True(after["updatelatency_count"] >= 2);
            Assert.True(after["readlatency_count"] >= 1);
            Assert.True(after["bytes_received_count"] >= 3000);
            Assert.True(after["response_bytes"] >= 2000);
            foreach (var stage in (string[])["fsync", "proposal", "commit"])
                Assert.True(after[$"zab_{stage}_duration_seconds_count"] > 0, stage);
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(16)]
    [InlineData(40)]
    public async Task Every_pipelined_read_is_counted(int reads)
    {
        var server = shared.Server;
        await using var zab = await ZabClient.ConnectAsync(server.Clients);
        var path = shared.NewPath();
        await zab.CreateAsync(path, new byte[100]);

        await Task.WhenAll(Enumerable.Range(0, reads).Select(_ => zab.GetDataAsync(path)));

        var values = await ReadAsync(server, $"key=\"{path[1..]}\"");
        Assert.Equal(reads, values["read_per_namespace_count"]);
        Assert.Equal(reads * (100 + path.Length), values["read_per_namespace_sum"]);
    }

    [Fact]
    public async Task Startup_is_measured()
    {
        var server = shared.Server;

        var values = await ReadAsync(server);

        Assert.Equal(1, values["election_time_count"]);
        Assert.Equal(1, values["dbinittime_count"]);
        Assert.Equal(1, values["zab_leading"]);
        Assert.Equal(1, values["zab_serving"]);
        Assert.Equal(1, values["quorum_size"]);
        Assert.Contains(values.Keys, name => name.StartsWith("dotnet_gc_", StringComparison.Ordinal));
    }

    /// <summary>The last value of each name, among the series with a label if one is given.</summary>
    private static async Task<Dictionary<string, double>> ReadAsync(AdminServer server, string label = "")
    {
        var (_, text) = await server.AskAsync("/metrics");
        var values = new Dictionary<string, double>();
        foreach (var line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            if (line.StartsWith('#') || !line.Contains(label, StringComparison.Ordinal)) continue;
            var end = line.IndexOfAny(['{', ' ']);
            values[line[..end]] = double.Parse(line[(line.LastIndexOf(' ') + 1)..], CultureInfo.InvariantCulture);
        }
        return values;
    }
}
