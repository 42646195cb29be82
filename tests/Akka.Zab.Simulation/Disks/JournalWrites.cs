using Akka.Actor;
using Akka.Persistence;

namespace Akka.Zab.Simulation.Disks;

/// <summary>The rows of a journal write, and the replies that Akka.Persistence expects.</summary>
internal static class JournalWrites
{
    public static List<IPersistentRepresentation> Rows(this WriteMessages request)
    {
        var rows = new List<IPersistentRepresentation>();
        foreach (var write in request.Messages)
            rows.AddRange((IEnumerable<IPersistentRepresentation>)write.Payload);
        return rows;
    }

    public static void Acknowledge(this WriteMessages request)
    {
        request.PersistentActor.Tell(WriteMessagesSuccessful.Instance);
        foreach (var row in request.Rows())
            request.PersistentActor.Tell(new WriteMessageSuccess(row, request.ActorInstanceId));
    }

    public static void Fail(this WriteMessages request, Exception cause)
    {
        request.PersistentActor.Tell(new WriteMessagesFailed(cause, request.Messages.Count()));
        foreach (var row in request.Rows())
            request.PersistentActor.Tell(new WriteMessageFailure(row, cause, request.ActorInstanceId));
    }
}
