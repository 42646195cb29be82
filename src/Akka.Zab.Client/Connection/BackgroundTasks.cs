namespace Akka.Zab.Client.Recipes;

/// <summary>Tasks whose failure has no caller to be reported to.</summary>
internal static class BackgroundTasks
{
    /// <summary>Lets a task run on, and keeps its failure from raising <see cref="TaskScheduler.UnobservedTaskException"/>.</summary>
    public static void Forget(this Task task) => _ = ObserveAsync(task);

    private static async Task ObserveAsync(Task task) => await task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
