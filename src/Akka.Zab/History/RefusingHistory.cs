using Akka.Actor;

namespace Akka.Zab.History;

/// <summary>
/// Replaces the history actor in a single server whose files are damaged. The member stops as it does for any journal failure, its
/// application keeps running, and no plug-in opens the files.
/// </summary>
internal sealed class RefusingHistory(string reason) : UntypedActor
{
    protected override void PreStart() => Context.Parent.Tell(new HistoryFailed(reason, IsPermanent: true));

    protected override void OnReceive(object message)
    {
    }
}
