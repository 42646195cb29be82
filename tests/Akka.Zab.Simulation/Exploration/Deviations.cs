namespace Akka.Zab.Simulation.Exploration;

/// <summary>A departure from a script.</summary>
/// <param name="Action">For example <c>lose 1 -> 2</c>, <c>hold 1 -> 2</c> or <c>crash 1</c>.</param>
/// <param name="Point">Counts from 1 the points at which this action is possible.</param>
internal sealed record Deviation(string Action, int Point)
{
    /// <summary>The step that plans this deviation.</summary>
    public override string ToString() => $"deviate {Action} at point {Point}";
}

/// <summary>Decides at each point of a run whether it deviates, and lists the deviations that could follow.</summary>
internal sealed class Deviations
{
    private readonly Dictionary<string, int> points = [];
    private readonly HashSet<Deviation> planned = [];
    private readonly List<Deviation> next = [];
    private bool hasEnded;

    public bool HasDeviated { get; private set; }

    /// <summary>The deviations that were possible after the last planned one.</summary>
    public IReadOnlyList<Deviation> Next => next;

    public void Plan(Deviation deviation) => planned.Add(deviation);

    /// <summary>Notes that an action is possible now; true if it is planned for this point.</summary>
    public bool Takes(string action)
    {
        if (hasEnded)
            return false;
        var deviation = new Deviation(action, points[action] = points.GetValueOrDefault(action) + 1);
        if (planned.Count == 0)
            next.Add(deviation);
        var isPlanned = planned.Remove(deviation);
        HasDeviated |= isPlanned;
        return isPlanned;
    }

    /// <summary>Ends the deviations. One that is left over is mistyped, or shows that runs do not repeat.</summary>
    public void End()
    {
        hasEnded = true;
        if (planned.Count > 0)
            throw new FormatException($"the run never reached '{planned.First()}'");
    }
}
