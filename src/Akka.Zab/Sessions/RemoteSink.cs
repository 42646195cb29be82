using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Client.Codecs;
using Akka.Zab.Client.Dispatch;
using Akka.Zab.Tree;

namespace Akka.Zab.Sessions;

/// <summary>
/// Delivers output to a client actor in another process, and accepts only messages that carry the link's random id. A
/// lost message ends the connection. Output beyond the window is queued here, where it mostly shares memory with the
/// tree.
/// </summary>
/// <param name="client">The client's actor.</param>
/// <param name="gateway">Notified when the session is attached, so that it can monitor the client.</param>
/// <param name="link">The connection.</param>
/// <param name="frame">The largest frame that this server accepts, in bytes.</param>
internal sealed class RemoteSink(IActorRef client, IActorRef gateway, ClientLink link, int frame) : IClientSink
{
    /// <summary>
    /// The maximum number of queued replies and events; only a client that has stopped reading reaches it.
    /// </summary>
    private const int MaxWaiting = 1_000_000;

    // An incomplete message counts as activity of the client, but contains no request yet.
    private static readonly ClientRequests Nothing = new([]);

    private readonly OutputQueue _waiting = new();
    private readonly Queue<(long Number, long Bytes)> _inFlight = new();
    private IActorRef _session = ActorRefs.Nobody;
    private long _bytesInFlight;
    private long _bytesToConfirm;
    private long _costSinceEmpty;
    private bool _awaitsTurn;

    /// <summary>Paces long output, which the session and Akka.Remote's writer then encode on its thread.</summary>
    public SlowLane Lane { get; init; } = SlowLane.Replies;

    public bool HasWindow => true;

    // The most that is encoded at once beyond the window.
    private long MaxBurst => _waiting.Account?.Limit ?? ClientLink.LongestReply;

    public void Offer(OutputBudget.Account account) => _waiting.Account = account;

    public void Connected(Connected connected)
    {
        _session = connected.Session;
        link.MaxInFlight = connected.WindowInUse;
        gateway.Tell(new ClientAttached(client, _session));
        connected = connected with
        {
            Link = link.Id,
            Frame = frame,
            LongestRequest = link.LongestRequest,
        };
        client.Tell(connected, _session);
    }

    public void Refused(DisconnectReason reason) => client.Tell(new ConnectRefused(reason), gateway);

    public void Deliver(ClientOutput[] outputs)
    {
        _costSinceEmpty = (_waiting.Count == 0 ? 0 : _costSinceEmpty) + ReplyCost.Of(outputs);
        _waiting.Add(outputs);
        SendOrAwaitTurn();
        if (_waiting.Count <= MaxWaiting) return;
        _waiting.Clear();
        _session.Tell(new ReleaseClient(DisconnectReason.MessageLost));
    }

    public void TakeTurn()
    {
        _awaitsTurn = false;
        SendWaiting(Math.Min(link.MaxInFlight, _bytesInFlight + ClientLink.Batch));
        SendOrAwaitTurn();
    }

    public void Disconnected(DisconnectReason reason)
    {
        // The client is waiting for the reply to its close, so the queue is flushed beyond the window.
        if (reason == DisconnectReason.Closed) SendWaiting(_bytesInFlight + MaxBurst);
        else if (reason != DisconnectReason.MessageLost) SendWaiting(link.MaxInFlight);
        client.Tell(new Disconnected(reason) { Link = link.Id }, _session);
    }

    public object? Admit(object message, IActorRef sender) => Admit(message);

    private object? Admit(object message)
    {
        switch (message)
        {
            case MessagePart part when part.Stream == link.Id:
                return Join(part);
            case ClientRequests requests when requests.Link == link.Id:
                if (!link.Accepts(requests.Number)) return new ReleaseClient(DisconnectReason.MessageLost);
                // Confirming output in advance would open the window for a client that does not read.
                if (requests.Taken > link.Sent) return new ReleaseClient(DisconnectReason.ProtocolError);
                Acknowledge(requests.Taken);
                return requests;
            case Detach detach when detach.Link == link.Id:
                return detach;
            default:
                return null;
        }
    }

    private object? Join(MessagePart part)
    {
        try
        {
            return link.Join(part) is { } whole ? Admit(whole) : Nothing;
        }
        catch (SerializationException)
        {
            return new ReleaseClient(DisconnectReason.ProtocolError);
        }
    }

    private void Acknowledge(long number)
    {
        while (_inFlight.TryPeek(out var oldest) && oldest.Number <= number) _bytesInFlight -= _inFlight.Dequeue().Bytes;
        SendOrAwaitTurn();
    }

    private void SendOrAwaitTurn()
    {
        if (!_awaitsTurn && _waiting.Count > 0 && _bytesInFlight < link.MaxInFlight)
        {
            _awaitsTurn = _costSinceEmpty > ReplyCost.Short;
            if (_awaitsTurn) Lane.Tell(_session, new SinkTurn());
            else SendWaiting(link.MaxInFlight);
        }
        if (_bytesInFlight >= link.MaxInFlight) _waiting.WaitForClient();
    }

    private void SendWaiting(long window)
    {
        var outputs = new List<ClientOutput>();
        while (_waiting.Count > 0 && _bytesInFlight < window)
        {
            outputs.Clear();
            var bytes = 0L;
            while (bytes < Math.Min(ClientLink.Batch, window) && _waiting.Count > 0)
                outputs.Add(Portable(_waiting.Dequeue(), ref bytes));
            _waiting.Trim();
            _bytesInFlight += bytes;
            _bytesToConfirm += bytes;
            var message = new ClientOutputs([.. outputs])
            {
                Link = link.Id,
                Number = link.Next(),
                // Acknowledgements are requested often enough to keep the window from draining.
                IsToBeConfirmed = _bytesToConfirm >= link.MaxInFlight / 4,
            };
            if (message.IsToBeConfirmed) _bytesToConfirm = 0;
            _inFlight.Enqueue((message.Number, bytes));
            link.Send(client, message, _session);
        }
    }

    private ClientOutput Portable(ClientOutput output, ref long bytes)
    {
        // A multi may read one znode many times, so only its reply can be larger than the tree.
        if (output.Content is MultiReply multi && multi.Results.Sum(BytesOfTree) > MaxBurst)
            output = output with { Content = new ErrorReply(ZabError.MarshallingError) };
        if (output.Content is Reply reply) output = output with { Content = PortableReply.Of(reply) };
        var size = link.Measure(output.Content);
        if (size > ClientLink.LongestReply)
        {
            output = output with { Content = new ErrorReply(ZabError.MarshallingError) };
            size = link.Measure(output.Content);
        }
        bytes += size;
        return output;
    }

    private static long BytesOfTree(Reply result) => result switch
    {
        DataReply read => read.Data?.Length ?? 0,
        ChildrenReply { Names: ChildNames names } => names.SizedLength,
        _ => 0,
    };
}
