using System.Diagnostics.CodeAnalysis;
using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Protocol;

/// <summary>
/// The writes that wait to be validated, in order. What a session asks for behind a sync waits until the sync is answered:
/// its reads in between are made then, and must not see what the session asked for after them. There is a bound on their
/// bytes: of what comes beyond it only the place is kept. What the ensemble itself asks for, and what opens, moves or
/// closes a session, is never refused.
/// </summary>
/// <param name="maxBytes">How many bytes may wait. A single write may have more.</param>
internal sealed class PendingWrites(long maxBytes = long.MaxValue)
{
    private const int BytesOfWrite = 64;
    private const int BytesOfAclEntry = 32;

    private readonly Queue<OriginWrite> first = new();
    private readonly Queue<OriginWrite> arrived = new();
    private readonly Queue<OriginWrite> released = new();
    private readonly Dictionary<long, Line> behindSync = [];
    private OriginWrite? returned;

    private sealed class Line
    {
        public readonly Queue<OriginWrite> Waiting = new();
        public int Syncs;
    }

    /// <summary>How many there are, without those behind a sync.</summary>
    public int Count => first.Count + released.Count + arrived.Count + (returned is null ? 0 : 1);

    /// <summary>About how many bytes wait, with those behind a sync.</summary>
    public long Bytes { get; private set; }

    /// <summary>The number of waiting deletions of container and TTL znodes.</summary>
    public int Reaps { get; private set; }

    public void Add(in OriginWrite write)
    {
        var bytes = SizeOf(write.Operation);
        if (Bytes > 0 && Bytes + bytes > maxBytes && MayBeRefused(write))
        {
            arrived.Enqueue(write with { Operation = RefusedWrite.Throttled });
            return;
        }

        Bytes += bytes;
        if (write.Operation is Reap)
            Reaps++;
        arrived.Enqueue(write);
    }

    /// <summary>Adds a write of the leader itself, ahead of all that clients have waiting.</summary>
    public void AddFirst(in OriginWrite write) => first.Enqueue(write);

    /// <summary>Only a part of it was done: it is the next again.</summary>
    public void Return(in OriginWrite write)
    {
        Bytes += SizeOf(write.Operation);
        returned = write;
    }

    /// <summary>Takes the next write to validate.</summary>
    public bool TryTake([MaybeNullWhen(false)] out OriginWrite write)
    {
        if (returned is { } again)
        {
            returned = null;
            Bytes -= SizeOf(again.Operation);
            write = again;
            return true;
        }

        if (first.TryDequeue(out write))
            return true;
        while (released.TryDequeue(out write) || arrived.TryDequeue(out write))
        {
            // One sync need not wait for another.
            if (behindSync.Count == 0 || !behindSync.TryGetValue(write.SessionId, out var line)
                || (write.Operation is Sync && line.Waiting.Count == 0))
            {
                Bytes -= SizeOf(write.Operation);
                if (write.Operation is Reap)
                    Reaps--;
                return true;
            }

            line.Waiting.Enqueue(write);
        }

        return false;
    }

    /// <summary>The session waits for the answer to a sync from now on.</summary>
    public void HoldBehindSync(long session)
    {
        if (!behindSync.TryGetValue(session, out var line))
            behindSync.Add(session, line = new Line());
        line.Syncs++;
    }

    /// <summary>
    /// A sync is answered. What waited behind the session's last one comes before anything that has just arrived.
    /// </summary>
    public void SyncIsAnswered(long session)
    {
        if (!behindSync.TryGetValue(session, out var line) || --line.Syncs > 0)
            return;
        behindSync.Remove(session);
        while (line.Waiting.TryDequeue(out var write))
            released.Enqueue(write);
    }

    /// <summary>Discards the writes that came from a server.</summary>
    public void Discard(int origin)
    {
        if (returned is { } again && again.Origin == origin)
        {
            Bytes -= SizeOf(again.Operation);
            returned = null;
        }

        Discard(origin, released);
        Discard(origin, arrived);
        foreach (var line in behindSync.Values)
            Discard(origin, line.Waiting);
    }

    private void Discard(int origin, Queue<OriginWrite> writes)
    {
        for (var left = writes.Count; left > 0; left--)
        {
            var write = writes.Dequeue();
            if (write.Origin == origin)
                Bytes -= SizeOf(write.Operation);
            else
                writes.Enqueue(write);
        }
    }

    private static bool MayBeRefused(in OriginWrite write) =>
        write.RequestId != 0 && write.Operation is not (OpenSession or ReattachSession or CloseSession);

    /// <summary>About how many bytes it takes, without who asks.</summary>
    public static int SizeOf(WriteRequest operation)
    {
        switch (operation)
        {
            case RefusedWrite:
                return 0;
            case Create create:
                return BytesOfWrite + create.Path.Length + (create.Data?.Length ?? 0) + SizeOf(create.Acl);
            case SetAcl set:
                return BytesOfWrite + (set.Path?.Length ?? 0) + SizeOf(set.Acl);
            case SetData set:
                return BytesOfWrite + set.Path.Length + (set.Data?.Length ?? 0);
            case Multi multi:
                var bytes = BytesOfWrite;
                foreach (var part in multi.Operations)
                    bytes += SizeOf(part);
                return bytes;
            case IPathWrite write:
                return BytesOfWrite + (write.Path?.Length ?? 0);
            default:
                return BytesOfWrite;
        }
    }

    private static int SizeOf(IReadOnlyList<Acl>? acl)
    {
        var bytes = 0;
        for (var i = AclRules.IsOpen(acl) ? 1 : 0; i < acl?.Count; i++)
            bytes += BytesOfAclEntry + (acl[i]?.Scheme?.Length ?? 0) + (acl[i]?.Id?.Length ?? 0);
        return bytes;
    }
}
