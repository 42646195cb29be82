using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Replica;
using Akka.Zab.Tree;

namespace Akka.Zab.Sessions;

/// <summary>The result of a <see cref="ReadBackup"/>, for the session that received the request.</summary>
internal sealed record BackupPieceRead(long RequestId, Reply Reply);

/// <summary>
/// One connection's position in a backup. The cursor keeps the immutable tree until the backup or the connection ends, and
/// encodes it on the thread pool, one request at a time.
/// </summary>
/// <param name="replica">Provides the tree.</param>
/// <param name="time">The clock for the file's header.</param>
internal sealed class BackupCursor(IActorRef replica, TimeProvider time)
{
    /// <summary>The most that a reply carries, well below the size that clients accept by default.</summary>
    private const int PieceBytes = 256 * 1024;

    private static readonly TimeSpan ReplicaTimeout = TimeSpan.FromSeconds(30);

    private Task _previous = Task.CompletedTask;
    private IEnumerator<byte[]>? _pieces;
    private ReadBackup? _expected;
    private long _zxid;

    /// <summary>Answers a request after the previous one, with a <see cref="BackupPieceRead"/> to the session.</summary>
    public void Read(long requestId, ReadBackup request, IActorRef session)
    {
        var previous = _previous;
        _previous = Task.Run(async () =>
        {
            await previous.ConfigureAwait(false);
            session.Tell(new BackupPieceRead(requestId, await AnswerAsync(request).ConfigureAwait(false)), ActorRefs.NoSender);
        });
    }

    private async Task<Reply> AnswerAsync(ReadBackup request)
    {
        try
        {
            if (request.Piece == 0)
            {
                var tree = (await replica.Ask<TreeSnapshot>(new GetTree(), ReplicaTimeout).ConfigureAwait(false)).Tree;
                _pieces = SnapshotFile.Compress(tree, time.GetUtcNow()).SelectMany(static bytes => bytes.Chunk(PieceBytes)).GetEnumerator();
                (_expected, _zxid) = (request, tree.LastZxid);
            }
            if (_pieces is null || request.Backup != _expected!.Backup) return new ErrorReply(ZabError.BadArguments);
            if (request.Piece != ReadBackup.Release && request != _expected) return new ErrorReply(ZabError.BadArguments);
            if (request.Piece != ReadBackup.Release && _pieces.MoveNext())
            {
                _expected = request with { Piece = request.Piece + 1 };
                return new BackupReply(_zxid, _pieces.Current);
            }
            _pieces = null;
            return new BackupReply(_zxid, []);
        }
        catch (Exception e)
        {
            // Every request needs a reply, or all later ones on the connection would wait forever.
            _pieces = null;
            return new ErrorReply(e is AskTimeoutException ? ZabError.OperationTimeout : ZabError.RuntimeInconsistency);
        }
    }
}
