using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Replica;
using Akka.Zab.Tree;

namespace Akka.Zab.Sessions;

/// <summary>The result of a <see cref="ReadBackup"/> or a <see cref="ReadHistory"/>, for the session that received the request.</summary>
internal sealed record PieceRead(long RequestId, Reply Reply);

/// <summary>
/// One connection's position in a backup. The cursor keeps the immutable tree until the backup or the connection ends, and
/// encodes it on the thread pool, one request at a time.
/// </summary>
internal sealed class BackupCursor(IActorRef replica, SessionServices services, bool denyOpen)
{
    /// <summary>The most that a reply carries, well below the size that clients accept by default.</summary>
    private const int PieceBytes = 256 * 1024;

    private static readonly TimeSpan ReplicaTimeout = TimeSpan.FromSeconds(30);

    private Task _previous = Task.CompletedTask;
    private BackupStream? _stream;
    private ReadBackup? _expected;

    /// <summary>Answers a request after the previous one, with a <see cref="PieceRead"/> to the session.</summary>
    public void Read(long requestId, ReadBackup request, Identities who, IActorRef session) => Enqueue(async () =>
        session.Tell(new PieceRead(requestId, await AnswerAsync(request, who).ConfigureAwait(false)), ActorRefs.NoSender));

    /// <summary>Releases the tree when the connection has ended.</summary>
    public void Close() => Enqueue(() =>
    {
        _stream?.End();
        return Task.CompletedTask;
    });

    private void Enqueue(Func<Task> work)
    {
        var previous = _previous;
        _previous = Task.Run(async () =>
        {
            await previous.ConfigureAwait(false);
            await work().ConfigureAwait(false);
        });
    }

    private async Task<Reply> AnswerAsync(ReadBackup request, Identities who)
    {
        try
        {
            if (request.Piece == 0)
            {
                _stream?.End();
                var tree = await TreeRequest.SendAsync(replica, ReplicaTimeout).ConfigureAwait(false);
                if (Start(tree, who) is { } refusal) return new ErrorReply(refusal);
                _expected = request;
            }
            if (_stream is null || request.Backup != _expected?.Backup) return new ErrorReply(ZabError.BadArguments);
            if (request.Piece == ReadBackup.Release)
            {
                _stream.End();
                return new BackupReply(_stream.Zxid, []);
            }
            if (request != _expected || _stream.Next(services.MonotonicMs) is not { } piece)
                return new ErrorReply(ZabError.BadArguments);
            _expected = request with { Piece = request.Piece + 1 };
            return new BackupReply(_stream.Zxid, piece);
        }
        catch (Exception e)
        {
            // Every request needs a reply, or all later ones on the connection would wait forever.
            _stream?.End();
            return new ErrorReply(e is AskTimeoutException ? ZabError.OperationTimeout : ZabError.RuntimeInconsistency);
        }
    }

    private ZabError? Start(ZnodeTree tree, Identities who)
    {
        _stream = new BackupStream(tree.LastZxid, Pieces(tree).GetEnumerator(), services.MonotonicMs);
        // The limit comes first, because the permission check visits every znode.
        ZabError? refusal = who.IsSuper ? null
            : !services.Backups.TryAdd(_stream, services.MonotonicMs) ? ZabError.ThrottledOp
            : !BackupRules.MayReadAll(tree, who, denyOpen) ? ZabError.NoAuth
            : null;
        if (refusal is not null) _stream.End();
        return refusal;
    }

    private IEnumerable<byte[]> Pieces(ZnodeTree tree)
    {
        var now = services.Time.GetUtcNow();
        foreach (var part in SnapshotFile.Compress(BackupRules.WithoutSessionPasswords(tree), now))
        {
            for (var at = 0; at < part.Length; at += PieceBytes)
                yield return part[at..Math.Min(part.Length, at + PieceBytes)];
        }
    }
}
