using System.Xml.Linq;
using Akka.Zab.Benchmarks.Ensembles;

namespace Akka.Zab.Benchmarks.SideBySide;

/// <summary>Draws the headline rows as SVG bars: their ratios to the better of the ZooKeepers.</summary>
internal static class Chart
{
    private const int Width = 800, Top = 68, RowHeight = 26, BarHeight = 16, Margin = 16;
    private const int BarsStart = 390, BarsEnd = 730;
    private const string Better = "#1f6fb5", Worse = "#c4560c", Ink = "#24292f";

    private static readonly XNamespace Svg = "http://www.w3.org/2000/svg";

    private static readonly (string Key, string Label)[] SlowDisks =
    [
        ("disk-1ms-follower", "Simulated 1 ms disk: one writer at a follower"),
        ("disk-1ms-16", "Simulated 1 ms disk: 16 writers"),
        ("disk-1ms-256", "Simulated 1 ms disk: 256 writers"),
        ("disk-1ms-4k", "Simulated 1 ms disk: sets of 4 KB"),
        ("disk-1ms-hand-offs", "Simulated 1 ms disk: lock hand-offs"),
        ("disk-4ms-16", "Simulated 4 ms disk: 16 writers"),
        ("disk-4ms-4k", "Simulated 4 ms disk: sets of 4 KB"),
    ];

    private static readonly (string Key, string Label)[] Fleet =
    [
        ("fleet-join-ms", "Fleet: time to connect"),
        ("fleet-tls-join-ms", "Fleet: time to connect with TLS"),
        ("fleet-resident", "Fleet: resident memory"),
        ("fleet-tls-resident", "Fleet: resident memory with TLS"),
        ("fleet-fan-ms", "Fleet: a change reaches every session"),
        ("fleet-herd-max", "Fleet: slowest write during a herd"),
        ("fleet-kill-ms", "Fleet: recovery from a leader kill"),
    ];

    private static readonly (string Key, string Label)[] Others =
    [
        ("get", "Pipelined reads"),
        ("mixed", "Pipelined mixed load"),
        ("set", "Pipelined sets"),
        ("set-waiting", "Sets of 256 waiting clients"),
        ("set-spread", "Sets spread over a large tree"),
        ("set-4k", "Sets of 4 KB"),
        ("set-64k", "Sets of 64 KB"),
        ("set-one", "One set at a time, loopback"),
        ("follower-3-10ms", "One set through a follower, 10 ms round trip"),
        (MutexHandOffs.Key, "Lock hand-offs, 1 ms round trip"),
        ("max-set", "Slowest write in a minute"),
        ("max-million", "Slowest write with a million znodes"),
        ("gap", "Failover after a leader kill"),
        ("resident", "Memory with a million znodes"),
        ("idle-90s-cpu", "CPU time, idle for 90 seconds"),
        ("idle-10min-cpu", "CPU time, idle for ten minutes"),
    ];

    private static readonly (string Key, string Label)[][] Sections = [Fleet, SlowDisks, Others];

    /// <exception cref="ArgumentException">No headline row has samples of both systems.</exception>
    public static XElement Draw(Samples samples)
    {
        var bars = (
            from section in Sections.Index()
            from headline in section.Item
            let advantage = samples.Advantage(headline.Key)
            where double.IsNormal(advantage)
            orderby section.Index, advantage descending
            select (headline.Label, Mark: samples.Mark(headline.Key), Log: Math.Log(advantage))).ToArray();
        if (bars.Length == 0)
        {
            var keys = string.Join(", ", Sections.SelectMany(static rows => rows).Select(static row => row.Key));
            throw new ArgumentException($"The chart needs samples of both systems for one of these rows: {keys}.");
        }

        var (low, high) = (Math.Min(bars.Min(bar => bar.Log), -0.5), Math.Max(bars.Max(bar => bar.Log), 0.5));
        var hasLegend = bars.Any(static bar => bar.Mark != "");
        var (axis, height) = (X(0), Top + ((bars.Length + (hasLegend ? 1 : 0)) * RowHeight) + Margin);
        var title = $"{Table.Ours} against {samples.ZooKeeperName}"
            + (samples.Has(ZooKeeperEnsemble.Tuned) ? ", tuned where that was measured and better" : "");
        var svg = Element(
            "svg", ("width", Width), ("height", height), ("viewBox", $"0 0 {Width} {height}"), ("role", "img"),
            ("font-family", "sans-serif"), ("font-size", 13));
        svg.Add(
            new XElement(Svg + "title", title),
            Rectangle(0, 0, Width, height, "white"),
            Text(Margin, 26, "start", Ink, $"{title}: ratios of medians, logarithmic"),
            Text(axis - 8, Top - 12, "end", Worse, "worse"),
            Text(axis + 8, Top - 12, "start", Better, "better"));
        foreach (var (index, (label, mark, log)) in bars.Index())
        {
            var (y, end) = (Top + (index * RowHeight), X(log));
            var (colour, anchor, gap) = log >= 0 ? (Better, "start", 6) : (Worse, "end", -6);
            svg.Add(
                Text(Margin, y + 13, "start", Ink, label + mark),
                Rectangle(Math.Min(axis, end), y, Math.Abs(end - axis), BarHeight, colour),
                Text(end + gap, y + 13, anchor, colour, FormattableString.Invariant($"{Math.Exp(Math.Abs(log)):f1}×")));
        }

        svg.Add(Rectangle(axis, Top - 5, 1, bars.Length * RowHeight, Ink));
        if (hasLegend)
            svg.Add(Text(Margin, height - Margin, "start", Ink, Samples.Legend));
        return svg;

        int X(double log) => (int)double.Lerp(BarsStart, BarsEnd, (log - low) / (high - low));
    }

    private static XElement Rectangle(int x, int y, int width, int height, string colour) =>
        Element("rect", ("x", x), ("y", y), ("width", width), ("height", height), ("fill", colour));

    private static XElement Text(int x, int y, string anchor, string colour, string text)
    {
        var element = Element("text", ("x", x), ("y", y), ("text-anchor", anchor), ("fill", colour));
        element.Value = text;
        return element;
    }

    private static XElement Element(string name, params (string Name, object Value)[] attributes) =>
        new(Svg + name, attributes.Select(static attribute => new XAttribute(attribute.Name, attribute.Value)));
}
