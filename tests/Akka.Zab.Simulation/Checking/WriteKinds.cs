using Akka.Zab.Client;

namespace Akka.Zab.Simulation.Checking;

/// <summary>Names the kinds of write, so that a test can tell which ones a workload lacks.</summary>
internal static class WriteKinds
{
    /// <summary>
    /// Every write request of the client and every create mode, except the changes of the ensemble, which are faults.
    /// </summary>
    public static IEnumerable<string> All => typeof(WriteRequest).Assembly.GetTypes()
        .Where(type => type.IsSubclassOf(typeof(WriteRequest)))
        .Except([typeof(Reconfigure), typeof(TransferLeadership)])
        .Select(type => type.Name).Concat(Enum.GetNames<CreateMode>());

    /// <summary>The kinds of all writes that succeeded, with repetitions.</summary>
    public static IEnumerable<string> Succeeded(IReadOnlyList<ClientEvent> events) =>
        from call in events.OfType<Invoked>()
        join returned in events.OfType<Returned>() on call.Operation equals returned.Operation
        where !Replies.IsRefusal(returned.Reply)
        from kind in call.Kind == OperationKind.SyncedRead ? [nameof(Sync)] : In(call.Request)
        select kind;

    private static IEnumerable<string> In(Request request) => request switch
    {
        Multi multi => multi.Operations.SelectMany(In).Append(nameof(Multi)),
        Create create => [nameof(Create), $"{create.Mode}"],
        WriteRequest => [request.GetType().Name],
        _ => [],
    };
}
