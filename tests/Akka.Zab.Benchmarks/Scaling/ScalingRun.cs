using System.Globalization;
using Akka.Zab.Benchmarks.Ensembles;

namespace Akka.Zab.Benchmarks.Scaling;

/// <summary>How the results change with one thing at a time, as a Markdown table for each; both systems in turn.</summary>
internal static class ScalingRun
{
    /// <summary>The sessions that stay without their clients outlive every measurement.</summary>
    public static readonly TimeSpan LongestSession = TimeSpan.FromMinutes(15);

    private const string Children = "children";

    /// <param name="dimensions">What is varied.</param>
    /// <param name="children">How many children one znode gets.</param>
    /// <param name="seconds">For each result.</param>
    /// <param name="names">Of the dimensions that are wanted; none for all.</param>
    /// <param name="work">A folder for the servers.</param>
    public static async Task RunAsync(
        IReadOnlyList<Dimension> dimensions, int children, double seconds, IReadOnlyList<string> names, string work)
    {
        string[] known = [.. dimensions.Select(dimension => dimension.Name), Children];
        if (names.FirstOrDefault(name => !known.Contains(name)) is { } unknown)
            throw new ArgumentException($"Unknown dimension {unknown}; choose from {string.Join(", ", known)}.");
        var wanted = ZooKeeperEnsemble.IsAvailable ? Systems.Among("zab", "zookeeper") : Systems.Among("zab");
        if (wanted.Contains("zookeeper"))
            Console.WriteLine(await ZooKeeperEnsemble.ReleaseAsync());
        var tools = await LoadTools.CompileAsync(Path.Combine(work, "tools"));
        await using var ours = new ZabEnsemble(Path.Combine(work, "zab"))
        {
            MoreSettings = FormattableString.Invariant($"akka.zab.session-timeout.max = {LongestSession.TotalSeconds}s"),
        };
        var theirFolder = Path.Combine(work, "zookeeper");
        using var purge = new SnapshotPurge(theirFolder);
        await using var theirs = new ZooKeeperEnsemble(theirFolder)
        {
            MoreSettings = FormattableString.Invariant($"maxSessionTimeout={LongestSession.TotalMilliseconds}"),
        };
        Ensemble[] systems = [.. wanted.Select(Ensemble (name) => name == "zab" ? ours : theirs)];
        foreach (var dimension in dimensions.Where(dimension => names.Count == 0 || names.Contains(dimension.Name)))
        {
            Head(dimension.Name, Measures.Columns);
            foreach (var point in dimension.Points)
            {
                foreach (var system in systems)
                    await TryAsync(system, $"{dimension.Name} {point.Name}", () => PointAsync(system, tools, point, seconds));
            }
        }

        if (names.Count > 0 && !names.Contains(Children))
            return;
        Head("children of one znode", ManyChildren.Columns);
        foreach (var system in systems)
            await TryAsync(system, Children, () => ChildrenAsync(system, tools, seconds, children));
    }

    private static async Task PointAsync(Ensemble system, LoadTools tools, Point point, double seconds)
    {
        await system.StartAsync(point.Shape);
        foreach (var mode in (string[])["get", "set", "create"])
            await tools.RunAsync("zkflood", system, FormattableString.Invariant($"-m {mode} -d {seconds}"));
        var prepared = point.Prepare is { } prepare ? await prepare(system, tools) : null;
        try
        {
            Line(point.Name, system, await point.Measures.TakeAsync(system, tools, seconds));
        }
        finally
        {
            if (prepared is not null)
                await prepared.DisposeAsync();
        }
    }

    private static async Task ChildrenAsync(Ensemble system, LoadTools tools, double seconds, int children)
    {
        await system.StartAsync(new Shape());
        foreach (var mode in (string[])["get", "set", "create"])
            await tools.RunAsync("zkflood", system, FormattableString.Invariant($"-m {mode} -d {seconds}"));
        foreach (var (name, results) in ManyChildren.Take(system, children))
            Line(name, system, results);
    }

    private static async Task TryAsync(Ensemble system, string what, Func<Task> measure)
    {
        try
        {
            await measure();
        }
        catch (Exception e) when (e is InvalidOperationException or IOException or System.Net.Sockets.SocketException)
        {
            await Console.Error.WriteLineAsync($"{system.Name}, {what}: {e.Message}");
        }
        finally
        {
            await system.StopAsync();
        }
    }

    private static void Head(string name, IReadOnlyList<string> columns)
    {
        Console.WriteLine();
        Console.WriteLine($"| {name} | | {string.Join(" | ", columns)} |");
        Console.WriteLine($"|---|---|{string.Concat(columns.Select(_ => "---:|"))}");
    }

    private static void Line(string name, Ensemble system, IEnumerable<double> results) =>
        Console.WriteLine($"| {name} | {system.Name} | {string.Join(" | ", results.Select(Number))} |");

    private static string Number(double value) =>
        value.ToString(value >= 1000 ? "n0" : value >= 10 ? "n1" : "n3", CultureInfo.InvariantCulture);
}
