using System.Globalization;
using System.Text;
using Akka.Zab.Admin.Metrics;

namespace Akka.Zab.Admin.Tests;

public class QuantilesTests
{
    [Theory]
    [InlineData(0.001)]
    [InlineData(1)]
    [InlineData(100_000)]
    public void A_quantile_is_at_most_an_eighth_too_large(double unit)
    {
        var quantiles = new Quantiles();
        for (var i = 1; i <= 1000; i++) quantiles.Record(i * unit, isTotal: false);
        var text = new StringBuilder();
        quantiles.Write(text, "x", "");
        var values = text.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => double.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture)).ToArray();

        Assert.InRange(values[0], 500 * unit, 500 * unit * 1.13);
        Assert.InRange(values[1], 900 * unit, 900 * unit * 1.13);
        Assert.InRange(values[2], 950 * unit, 950 * unit * 1.13);
        Assert.InRange(values[3], 990 * unit, 990 * unit * 1.13);
        Assert.Equal(500_500 * unit, values[4], tolerance: unit);
        Assert.Equal(1000, values[5]);
    }
}
