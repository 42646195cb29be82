namespace Akka.Zab.Recipes.Tests.Simulation.Deployments;

/// <summary>The program that a <see cref="Deployment"/> runs, with the invariants of its recipe.</summary>
internal interface IApplication
{
    /// <summary>The znodes that have no children after all pods have stopped.</summary>
    string[] Parents { get; }

    /// <summary>The longest time, in microseconds, for which any continuous work is paused right now.</summary>
    long Pause { get; }

    /// <summary>Runs one process of a pod.</summary>
    Task RunAsync(Pod pod, Process process, CancellationToken stop);

    /// <summary>True if these pods do all the work.</summary>
    bool IsSettled(IReadOnlyList<Pod> pods);

    /// <summary>Checks what is specific to the recipe, on settled pods and without faults.</summary>
    Task CheckAsync(IReadOnlyList<Pod> pods) => Task.CompletedTask;
}
