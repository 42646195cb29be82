using Akka.Zab.Client.Diagnostics;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// Reads many znodes in few requests on one connection, and notes each read's position among the watch events.
/// </summary>
internal sealed class SubtreeReader(ZabClient zab, SubtreeEvents events, CancellationToken stop) : IDisposable
{
    private static long _lastPin;

    private readonly long _pin = Interlocked.Increment(ref _lastPin);
    private long? _pinnedAt;
    private bool _mayHoldPin;

    /// <summary>False once the server is known to lack <see cref="PinnedRead"/>.</summary>
    public bool CanPin { get; private set; } = true;

    /// <summary>The path whose refused read throws; other unreadable znodes count as missing.</summary>
    public string? RequiredPath { get; set; }

    /// <summary>Reads znodes into a draft. Returns early if the events have a gap.</summary>
    /// <param name="paths">The znodes.</param>
    /// <param name="draft">Receives the results.</param>
    /// <param name="pin">True to read from one version of the tree until <see cref="Unpin"/>, if possible.</param>
    /// <param name="recursive">True to read their descendants too.</param>
    public async Task ReadAsync(IReadOnlyList<string> paths, SubtreeDraft draft, bool pin, bool recursive)
    {
        while (paths.Count > 0)
        {
            var batches = new ReadBatches(draft.LengthOf, zab.ChrootPath?.Length ?? 0);
            batches.Add(paths);
            List<string>? children = recursive ? [] : null;
            while (!batches.IsEmpty && !events.HasGap)
            {
                stop.ThrowIfCancellationRequested();
                foreach (var call in Send(batches, pin && CanPin, recursive))
                {
                    var reply = await call.Task.WaitAsync(stop).ConfigureAwait(false);
                    if (reply is ErrorReply error) Requeue(call, error, batches);
                    else Record(call, ZabClient.Expect<MultiReply>(reply, null).Results, batches, draft, children);
                }
            }
            paths = children ?? [];
        }
    }

    /// <summary>Releases the pinned tree, without waiting for the reply.</summary>
    public void Unpin()
    {
        if (_mayHoldPin && CanPin)
            zab.CallAsync(new PinnedRead(_pin, PinStep.Close, new MultiRead([])), CancellationToken.None).Forget();
        (_mayHoldPin, _pinnedAt) = (false, null);
    }

    public void Dispose() => Unpin();

    private List<BatchCall> Send(ReadBatches batches, bool pin, bool withChildren)
    {
        var step = _pinnedAt is null ? PinStep.Open : PinStep.Continue;
        var window = pin && step == PinStep.Open ? 1 : batches.Window;
        _mayHoldPin |= pin;
        var calls = new List<BatchCall>();
        while (calls.Count < window && !batches.IsEmpty)
        {
            var paths = batches.Take(isLimitedByServer: pin);
            var reads = new MultiRead([.. paths.SelectMany(path => withChildren
                ? new ReadRequest[] { new GetData(path), new GetChildren(path) }
                : [new GetData(path)])]);
            Request request = pin ? new PinnedRead(_pin, step, reads) : reads;
            calls.Add(new BatchCall(request, paths, events) { IsUnordered = true, IsPersistent = true });
            SendAsync(calls[^1]).Forget();
        }
        return calls;
    }

    private async Task SendAsync(BatchCall call)
    {
        MeasuredCall? measured = ClientTelemetry.IsWanted ? MeasuredCall.Begin(zab.Telemetry, call.Request) : null;
        zab.Send(call);
        measured?.Answered(await call.Task.ConfigureAwait(false));
    }

    private void Requeue(BatchCall call, ErrorReply error, ReadBatches batches)
    {
        switch (error.Error)
        {
            case ZabError.MarshallingError when call.Paths.Count > 1:
                batches.Split(call.Paths);
                return;
            case ZabError.Unimplemented when call.Request is PinnedRead:
                CanPin = false;
                break;
            // The reads so far stay valid for the znodes that have no event before the next pin.
            case ZabError.ChangesForgotten:
                _pinnedAt = null;
                break;
            default:
                throw error.ToException(call.Paths[0]);
        }
        batches.Add(call.Paths);
    }

    private void Record(
        BatchCall call, IReadOnlyList<Reply> results, ReadBatches batches, SubtreeDraft draft, List<string>? children)
    {
        var position = call.Request is PinnedRead ? _pinnedAt ??= call.Position : call.Position;
        var (answered, next, bytes) = (0, 0, 0L);
        foreach (var path in call.Paths)
        {
            var result = results[next++];
            if (result is ErrorReply { Error: PinnedRead.Skipped }) break;
            if (result is ErrorReply { Error: ZabError.NoAuth } refused && path == RequiredPath)
                throw refused.ToException(path);
            var znode = result is DataReply { Data: var data, Stat: var stat }
                ? new CachedZnode(data, stat.CreatedZxid, stat.ModifiedZxid, stat.Version)
                : null;
            draft.Add(path, znode, position, isUnreadable: result is ErrorReply { Error: ZabError.NoAuth });
            answered++;
            bytes += PinnedRead.SizeOf(result);
            if (children is not null && results[next++] is ChildrenReply { Names: var names })
                children.AddRange(names.Select(name => Paths.Child(path, name)));
        }
        batches.Measured(bytes / Math.Max(1, answered));
        batches.Add(call.Paths.Skip(answered));
    }

    /// <summary>Takes its position on the session's thread, before any later event is counted.</summary>
    private sealed class BatchCall(Request request, List<string> paths, SubtreeEvents events) : ClientCall(request)
    {
        public List<string> Paths => paths;

        public long Position { get; private set; }

        public override void Complete(Reply reply)
        {
            Position = events.Position;
            base.Complete(reply);
        }
    }
}
