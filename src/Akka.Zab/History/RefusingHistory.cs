using Akka.Actor;

namespace Akka.Zab.History;

/// <summary>
/// Takes the history's place in a single server whose files are damaged. The member stops as for any failed journal, its
/// application goes on, and no plug-in opens the files.
/// </summary>
internal sealed class RefusingHistory(string reason) : UntypedActor
{
    protected override void PreStart() => Context.Parent.Tell(new HistoryFailed(reason));

    protected override void OnReceive(object message)
    {
    }
}
