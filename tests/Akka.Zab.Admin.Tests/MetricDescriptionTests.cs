using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Akka.Zab.Client;

namespace Akka.Zab.Admin.Tests;

/// <summary>A metric's description is its documentation, on <c>/metrics</c> and on the site.</summary>
[Trait("Tier", "System")]
public sealed class MetricDescriptionTests
{
    [Fact]
    public async Task Every_metric_of_server_and_client_has_a_description()
    {
        await using var server = await AdminServer.StartAsync();
        await using var zab = await ZabClient.ConnectAsync(server.Clients);
        await zab.ExistsAsync("/");
        // A scrape would omit the metrics that have no value on a standalone server.
        var instruments = new ConcurrentBag<Instrument>();
        using var listener = new MeterListener { InstrumentPublished = (instrument, _) => instruments.Add(instrument) };
        listener.Start();

        Assert.All([ZabMetrics.MeterName, ZabTelemetry.MeterName], meter =>
        {
            var metrics = instruments.Where(instrument => instrument.Meter.Name == meter).ToArray();
            Assert.NotEmpty(metrics);
            Assert.All(metrics, metric => Assert.False(string.IsNullOrWhiteSpace(metric.Description), metric.Name));
        });
    }
}
