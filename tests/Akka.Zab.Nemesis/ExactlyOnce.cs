using Akka.Zab.Client;
using Akka.Zab.Simulation.Checking;
using Akka.Zab.Tree;

namespace Akka.Zab.Nemesis;

/// <summary>Compares the calls of <see cref="PipelinedWriter"/>s with the transaction log.</summary>
internal static class ExactlyOnce
{
    public const string InOrder = "a call is applied at most once, and in call order";
    public const string Acknowledged = "an acknowledged call was applied with the reported result";
    public const string Refused = "a refused call was not applied";

    public static IEnumerable<Violation> Check(IEnumerable<WriteCall> calls, IEnumerable<Committed> committed)
    {
        var applied = new Dictionary<(int, long), (long At, Reply Reply)>();
        var last = new Dictionary<int, long>();
        var tree = ZnodeTree.Empty.Edit();
        foreach (var (at, txn) in committed)
        {
            var reply = tree.Apply(txn);
            if (WriteCall.AppliedBy(txn.Body) is not var (writer, number)) continue;
            // A subtree delete is logged as a multi of deletes.
            if (txn.Body is MultiTxn { Parts: [DeleteTxn, ..] }) reply = DoneReply.Instance;
            if (last.TryGetValue(writer, out var previous) && number <= previous)
                yield return new Violation(
                    InOrder, at, $"writer {writer}: {number} follows {previous}, at {Violation.Zxid(txn.Header.Zxid)}");
            last[writer] = number;
            applied.TryAdd((writer, number), (at, reply));
        }

        foreach (var call in calls)
        {
            var isApplied = applied.TryGetValue((call.Writer, call.Number), out var logged);
            if (isApplied && (call.IsInvalid || call is { Reply: ErrorReply, IsUnknown: false }))
                yield return new Violation(Refused, logged.At, $"{call}");
            if (call.Reply is not ErrorReply && !(isApplied && Replies.AreEqual(logged.Reply, call.Reply)))
                yield return new Violation(
                    Acknowledged, logged.At, $"{call}, but the log has {logged.Reply?.ToString() ?? "nothing"}");
        }
    }
}
