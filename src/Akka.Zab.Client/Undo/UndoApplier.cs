using Akka.Zab.Client.Subtrees;

namespace Akka.Zab.Client;

/// <summary>
/// Sends the transactions of a plan. Their version checks cannot tell a recreated znode from the planned one, and miss a
/// changed ACL, so the stats are compared too: all before the first write, and again before each later one.
/// </summary>
internal sealed class UndoApplier(ZabClient client, UndoPlan plan, IProgress<int>? progress, CancellationToken cancellationToken)
{
    private readonly Dictionary<string, UndoStep> _steps = plan.Steps.ToDictionary(static step => step.Path);
    private readonly HashSet<string> _written = [];
    private int _applied;

    public async Task ApplyAsync()
    {
        if (plan.Conflicts is [var conflict, ..])
            throw Failure(conflict.Reason == UndoReason.Hidden ? ZabError.NoAuth : ZabError.BadVersion, conflict.Path, $"{conflict.Path}: {conflict.Message}");

        IReadOnlyList<WriteRequest> sending = [];
        try
        {
            foreach (var group in Groups())
            {
                await VerifyAsync(_applied == 0 ? plan.Transactions : group).ConfigureAwait(false);
                sending = group;
                await SendAsync(group).ConfigureAwait(false);
                sending = [];
            }
        }
        catch (ZabException e) when (e is not UndoFailedException)
        {
            if (sending is not [] && e.Error is ZabError.BadVersion or ZabError.NodeExists or ZabError.NoNode or ZabError.NotEmpty)
                await VerifyAsync(sending.SelectMany(Operations).Where(write => RequestValidation.PathOf(write) == e.Path)).ConfigureAwait(false);
            var cause = e.Error == ZabError.MarshallingError
                ? "A transaction is larger than the servers' akka.zab.client-port.max-request."
                : ((e as ZabMultiException)?.InnerException ?? e).Message;
            var isUncertain = sending.Count > 1 || (sending is not [] && e.Error is ZabError.ConnectionLoss or ZabError.OperationTimeout or ZabError.SessionExpired);
            throw Failure(e.Error, e.Path, cause, isUncertain, e);
        }
    }

    /// <summary>Each transaction is sent alone, except that neighbouring ACLs, which do not depend on each other, are pipelined.</summary>
    private IEnumerable<List<WriteRequest>> Groups()
    {
        var group = new List<WriteRequest>();
        foreach (var transaction in plan.Transactions)
        {
            if (group.Count > 0 && (transaction is not SetAcl || group[0] is not SetAcl || group.Count == SubtreeExport.Window))
            {
                yield return group;
                group = [];
            }
            group.Add(transaction);
        }
        if (group.Count > 0) yield return group;
    }

    private async Task SendAsync(List<WriteRequest> group)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (group is [Multi multi])
        {
            await client.MultiAsync(multi.Operations, cancellationToken).ConfigureAwait(false);
            Done();
        }
        else
        {
            await WritePipeline.SendAsync(client, group, Done, cancellationToken).ConfigureAwait(false);
        }
        _written.UnionWith(group.SelectMany(Operations).Select(static write => RequestValidation.PathOf(write)!));

        void Done()
        {
            _applied++;
            progress?.Report(_applied);
        }
    }

    private async Task VerifyAsync(IEnumerable<WriteRequest> transactions)
    {
        // The children of a znode that is still missing are missing too.
        var paths = transactions.SelectMany(Operations)
            .SelectMany(static write => write is Create create ? [ZnodePath.Parent(create.Path), create.Path] : new[] { RequestValidation.PathOf(write)! })
            .Distinct()
            .Where(path => !_written.Contains(path) && !IsStillMissing(ZnodePath.Parent(path)));
        await client.SyncAsync(cancellationToken).ConfigureAwait(false);
        foreach (var chunk in paths.Chunk(SubtreeExport.Window))
        {
            var replies = await Task.WhenAll(
                chunk.Select(path => client.Unordered.CallAsync(new Exists(path), cancellationToken)))
                .ConfigureAwait(false);
            foreach (var (path, reply) in chunk.Zip(replies))
            {
                // Creating children of a znode needs no permission to read it.
                if (reply is ErrorReply { Error: ZabError.NoAuth } && !_steps.ContainsKey(path)) continue;
                Stat? stat = reply is ErrorReply { Error: ZabError.NoNode } ? null : ZabClient.Expect<StatReply>(reply, path).Stat;
                if (!IsAsPlanned(path, stat))
                    throw Failure(ZabError.BadVersion, path, $"{path} has changed since the undo was planned. {await DescribeAsync(path, stat).ConfigureAwait(false)}".TrimEnd());
            }
        }
    }

    private bool IsStillMissing(string path) => !_written.Contains(path) && _steps.GetValueOrDefault(path) is { Current: null };

    private bool IsAsPlanned(string path, Stat? found) => (_steps.GetValueOrDefault(path), found) switch
    {
        (null, _) when path.EndsWith("/" + SequenceCounters.Placeholder, StringComparison.Ordinal) => found is null,
        (null, _) => found?.CreatedZxid <= plan.PlannedAt.Zxid,
        ({ Current: null }, _) => found is null,
        ({ Current.Stat: var planned } step, { } stat) =>
            (stat.CreatedZxid, stat.ModifiedZxid, stat.AclVersion) == (planned.CreatedZxid, planned.ModifiedZxid, planned.AclVersion)
            && (!step.Actions.HasFlag(UndoActions.Delete) || stat.ChildCount <= planned.ChildCount),
        _ => false,
    };

    private async Task<string> DescribeAsync(string path, Stat? stat)
    {
        try
        {
            var latest = new HistoryOptions { Since = HistoryPoint.FromZxid(plan.PlannedAt.Zxid), Limit = 1 };
            await foreach (var change in client.ReadHistoryAsync(path, latest, cancellationToken).ConfigureAwait(false))
                return UndoPlanner.Describe(change);
            return stat?.ChildrenZxid > plan.PlannedAt.Zxid ? $"Its children were changed by zxid 0x{stat.Value.ChildrenZxid:x}." : "";
        }
        catch (ZabException)
        {
            // The refusal matters more than its details.
            return "";
        }
    }

    private static IEnumerable<WriteRequest> Operations(WriteRequest transaction) => transaction is Multi multi ? multi.Operations : [transaction];

    private UndoFailedException Failure(ZabError error, string? path, string cause, bool isUncertain = false, Exception? inner = null)
    {
        var state = isUncertain ? $"At least {_applied} of {plan.TransactionCount} transactions were applied."
            : _applied == 0 ? "Nothing was changed."
            : $"{_applied} of {plan.TransactionCount} transactions were applied.";
        return new UndoFailedException(error, path, $"{cause} {state}", _applied, inner);
    }
}
