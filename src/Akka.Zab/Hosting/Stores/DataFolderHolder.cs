using Akka.Actor;

namespace Akka.Zab.Hosting;

/// <summary>
/// Releases the data folder after all actors have stopped, and before the actor system counts as terminated. A program
/// that awaits the termination can then delete the folder, or start the next member on it.
/// </summary>
internal sealed class DataFolderHolder(DataFolder folder) : UntypedActor
{
    public const string Name = "zab-data-folder";

    public static Props Props(DataFolder folder) =>
        Actor.Props.Create(() => new DataFolderHolder(folder)).WithDeploy(Deploy.Local);

    protected override void OnReceive(object message) => Unhandled(message);

    // Akka.NET runs the newest callback first, and WhenTerminated does not wait for older ones.
    protected override void PostStop() => Context.System.RegisterOnTermination(folder.Dispose);
}
