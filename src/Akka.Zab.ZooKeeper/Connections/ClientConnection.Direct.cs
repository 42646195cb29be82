using System.Buffers;
using System.Diagnostics;
using Akka.Zab.Replica;
using Akka.Zab.Sessions;
using Akka.Zab.Tree;
using Akka.Zab.ZooKeeper.Jute;

namespace Akka.Zab.ZooKeeper.Connections;

/// <summary>
/// The connection answers plain reads itself while it owes no other reply, and <see cref="DirectReads"/> lets it.
/// </summary>
internal sealed partial class ClientConnection
{
    DirectReads? _direct;

    void IClientSink.Offer(DirectReads reads) => _direct = reads;

    /// <summary>Answers the plain reads with which this begins, and returns what follows them.</summary>
    ReadOnlySequence<byte> AnswerDirectly(in ReadOnlySequence<byte> received)
    {
        var frames = received.FirstSpan;
        if (_direct is null || _setWatches is not null) return received;
        if (!_frames.TryPeek(frames, out var first) || !DirectReply.MayBePlain(first)) return received;
        int taken;
        lock (_lock)
        {
            if (_writing || _last || _over || _underWay.Requests > 0 || !_direct.TryBegin(out var view)) return received;
            taken = Answer(frames, _direct, view);
            if (taken == 0) return received;
            _writing = true;
        }
        Flush();
        return received.Slice(taken);
    }

    /// <returns>How many bytes the requests take that are answered.</returns>
    int Answer(ReadOnlySpan<byte> frames, DirectReads reads, TreeView view)
    {
        var readAt = Stopwatch.GetTimestamp();
        var writer = new JuteWriter(_output);
        ReadOnlySpan<byte> last = [];
        int taken = 0, replies = 0;
        while (writer.Written < FlushAt && _frames.TryPeek(frames[taken..], out var frame)
            && DirectReply.TryWrite(ref writer, frame, reads, ref view, _limits.MaxReply))
        {
            taken += sizeof(int) + frame.Length;
            replies++;
            last = frame;
        }
        if (replies == 0) return 0;
        CountRequests(replies, taken, readAt, new JuteReader(last).ReadInt(), RequestDecoder.OperationOf(last));
        EndReplies(ref writer, replies, events: 0, view.Tree.LastZxid);
        return taken;
    }
}
