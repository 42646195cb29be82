using System.Xml.Linq;

namespace Akka.Zab.Repo.Tests.Manual;

/// <summary>The chart and the table that the benchmarks make of their samples.</summary>
public sealed class ChartTests : IDisposable
{
    private readonly string _samples = Path.GetTempFileName();

    public void Dispose() => File.Delete(_samples);

    [Fact]
    public async Task A_higher_rate_is_a_win_and_a_longer_time_is_a_loss()
    {
        var (_, output) = await DrawAsync(
            "Akka.Zab\tget\t40", "ZooKeeper\tget\t10", "Akka.Zab\tset-one\t2", "ZooKeeper\tset-one\t1");

        var svg = XElement.Parse(output);
        var rectangles = svg.Elements(svg.Name.Namespace + "rect")
            .Select(bar => (X: (int)bar.Attribute("x")!, Width: (int)bar.Attribute("width")!)).ToArray();
        var (win, loss, axis) = (rectangles[1], rectangles[2], rectangles[3].X);
        Assert.Equal((axis, axis), (win.X, loss.X + loss.Width));
        Assert.Equal(2, (double)win.Width / loss.Width, precision: 1);
        Assert.Matches(@"Pipelined reads4\.0.One set at a time, loopback2\.0", svg.Value);
    }

    [Theory]
    [InlineData("40", "needs samples of both systems")]
    [InlineData("136,8", "line 1: expected")]
    [InlineData("-5", "line 1: expected")]
    [InlineData("5\tbusy", "line 1: expected")]
    public async Task Unusable_samples_are_refused(string value, string error)
    {
        var (exitCode, output) = await DrawAsync($"Akka.Zab\tget\t{value}");

        Assert.Equal(2, exitCode);
        Assert.Contains(error, output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_loss_against_another_build_is_marked_beyond_5_percent_and_the_noise()
    {
        (string Row, int Ours)[] results =
            [("get", 93), ("set", 96), ("create", 80), ("create", 99), ("set-one", 107), ("get-one", 80)];
        // A single sample says nothing about the noise.
        results = [.. results, .. results, ("multi", 50)];

        var (_, output) = await RunAsync(
            "table", [.. results.Select(one => $"Akka.Zab\t{one.Row}\t{one.Ours}\nother build\t{one.Row}\t100")]);

        var marked = output.Split('\n').Where(line => line.Contains("**worse**", StringComparison.Ordinal));
        Assert.Equal(["| get", "| one set at a time"], marked.Select(line => line.Split(',')[0]));
    }

    // The benchmarks run on Linux, and the code page of a Windows console can lack the dagger.
    [Theory]
    [Trait("Tier", "System")]
    [InlineData("table", "| 40.0 | 10.0 (5.00 to 11.0) † | 4.00 |")]
    [InlineData("readme-table", "| **40** | 10 † |")]
    [InlineData("chart", ">Pipelined reads †<")]
    public async Task One_turn_with_busy_compilers_marks_its_result(string mode, string marked)
    {
        string[] warm =
        [
            "Akka.Zab\tget\t40", "ZooKeeper\tget\t10", "ZooKeeper\tget\t11", "Akka.Zab\tset\t2", "ZooKeeper\tset\t1",
        ];

        var (_, output) = await RunAsync(mode, [.. warm, "ZooKeeper\tget\t5\tjit-busy"]);

        Assert.Contains(marked, output, StringComparison.Ordinal);
        Assert.Contains("† One of the measurements", output, StringComparison.Ordinal);
        Assert.Equal(2, output.Count(character => character == '†'));
        Assert.DoesNotContain('†', (await RunAsync(mode, warm)).Output);
    }

    [Fact]
    public async Task The_readme_table_shows_a_loss_and_fails_for_a_missing_row()
    {
        var (exitCode, output) = await RunAsync(
            "readme-table", ["Akka.Zab\tfreeze\t2000", "ZooKeeper\tfreeze\t1500", "Akka.Zab\tget\t40"]);

        Assert.Contains("| 2.0 s | **1.5 s** |", output, StringComparison.Ordinal);
        Assert.Contains("missing for these rows: get, set,", output, StringComparison.Ordinal);
        Assert.Equal(2, exitCode);
    }

    [Theory]
    [InlineData("table", "get", 20, "| 40.0 | 10.0 | 4.00 | 20.0 | 2.00 |")]
    [InlineData("readme-table", "get", 20, "| **40** | 10 | 20 |")]
    [InlineData("readme-table", "get", 80, "| 40 | 10 | **80** |")]
    [InlineData("readme-table", "get", 40, "| **40** | 10 | **40** |")]
    [InlineData("readme-table", "gap", 20, "| 40 ms | **10 ms** | 20 ms |")]
    [InlineData("chart", "get", 20, ">2.0"), InlineData("chart", "get", 5, ">4.0")]
    [InlineData("chart", "gap", 5, ">8.0")]
    public async Task The_best_of_three_systems_counts(string mode, string row, int tuned, string expected)
    {
        var (_, output) = await RunAsync(
            mode, [$"Akka.Zab\t{row}\t40", $"ZooKeeper\t{row}\t10", $"tuned ZooKeeper\t{row}\t{tuned}"]);

        Assert.Contains(expected, output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_readme_table_needs_the_tuned_ZooKeeper()
    {
        string[] rows = ["get", "set"];

        var (_, output) = await RunAsync(
            "readme-table",
            [.. rows.Select(row => $"Akka.Zab\t{row}\t40\nZooKeeper\t{row}\t10"), "tuned ZooKeeper\tget\t20"]);

        Assert.Contains("missing for these rows: set,", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("1278100", "1,300,000"), InlineData("106", "110"), InlineData("9.96", "10")]
    [InlineData("1.04", "1.0"), InlineData("0.198", "0.20")]
    public async Task The_readme_table_has_two_digits(string sample, string shown)
    {
        var (_, output) = await RunAsync("readme-table", [$"Akka.Zab\tget\t{sample}", $"ZooKeeper\tget\t{sample}"]);

        Assert.Contains($"| {shown} | {shown} |", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Akka.Zab\tget\t40\t", "| get, per second | 40.0 |")]
    [InlineData("Akka.Zab\tidle-new\t2", "line 1: the row idle-new is unknown")]
    [InlineData("", "has no samples")]
    public async Task A_saved_line_is_read_or_reported(string line, string expected) =>
        Assert.Contains(expected, (await RunAsync("table", [line])).Output, StringComparison.Ordinal);

    private Task<(int ExitCode, string Output)> DrawAsync(params string[] samples) => RunAsync("chart", samples);

    private async Task<(int ExitCode, string Output)> RunAsync(string mode, string[] samples)
    {
        await File.WriteAllLinesAsync(_samples, samples);
        return await Repository.Benchmarks(mode, _samples).RunAsync();
    }
}
