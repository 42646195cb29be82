using Akka.Zab.Simulation.Scripts;

namespace Akka.Zab.Simulation.Exploration;

/// <summary>The outcome of one run of a script.</summary>
/// <param name="Deviations">The deviations that it took.</param>
/// <param name="Next">The deviations that could be added after those.</param>
/// <param name="Failure">What went wrong, or null.</param>
internal sealed record Replay(Deviation[] Deviations, IReadOnlyList<Deviation> Next, string? Failure);

/// <summary>Replays a script with deviations. Actors cannot be copied, so each run starts at the first step.</summary>
internal sealed class Explorer(string script, StageOptions options)
{
    private readonly string[] commands = Script.Parse(Script.Read(script)).Commands;

    /// <summary>Runs the script unchanged, then with each of its deviations.</summary>
    public IEnumerable<Replay> Singles()
    {
        var plain = Run([]);
        return plain.Next.Select(first => Run([first])).Prepend(plain);
    }

    /// <summary>Runs every pair, in a fixed random order: the first runs are a fair sample.</summary>
    public IEnumerable<Replay> Pairs()
    {
        var random = new Random(1);
        var firsts = Run([]).Next.ToList();
        var seconds = new Dictionary<Deviation, List<Deviation>>();
        while (firsts.Count > 0)
        {
            var first = firsts[random.Next(firsts.Count)];
            if (!seconds.TryGetValue(first, out var left))
                seconds[first] = left = [.. Run([first]).Next];
            if (left.Count == 0)
            {
                firsts.Remove(first);
                continue;
            }

            var second = left[random.Next(left.Count)];
            left.Remove(second);
            yield return Run([first, second]);
        }
    }

    /// <summary>Returns a run as a script, with its trace up to the failure.</summary>
    public string Print(Replay replay)
    {
        List<string> lines = [$"# {script}: {replay.Failure?.ReplaceLineEndings(" ")}", ""];
        Run(replay.Deviations, lines);
        return string.Join('\n', lines) + "\n";
    }

    private Replay Run(Deviation[] deviations, List<string>? lines = null)
    {
        string[] steps = [commands[0], .. deviations.Select(step => step.ToString()), .. commands[1..], "recover"];
        using var runner = new ScriptRunner(options with { IsTraced = lines is not null });
        try
        {
            foreach (var step in steps)
            {
                lines?.Add($"> {step}");
                var trace = runner.Take(step);
                lines?.AddRange(trace);
            }

            return new Replay(deviations, runner.Stage.Deviations.Next, null);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            lines?.AddRange(runner.Stage.TakeTrace(notable: true));
            return new Replay(deviations, [], failure.Message);
        }
    }
}
