using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests.Simulation.Deployments;

/// <summary>Works while it leads, and takes a while to stop.</summary>
internal sealed class LeaderApplication(Stage stage) : IApplication
{
    private readonly HeldWork _work = new(stage, "the leadership");

    public string[] Parents => ["/leader"];

    public long Pause => _work.Pause;

    public Task RunAsync(Pod pod, Process process, CancellationToken stop) =>
        new ZabElection(process.Zab, "/leader", pod.Name)
            .RunWhileLeadingAsync((lead, token) => _work.RunAsync(pod, process, lead, token), stop);

    public bool IsSettled(IReadOnlyList<Pod> pods) => pods.Contains(_work.Owner);
}
