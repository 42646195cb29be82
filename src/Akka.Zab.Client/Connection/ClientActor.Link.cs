using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Zab.Client.Catalogue;

namespace Akka.Zab.Client;

/// <summary>
/// What is special about a session in another process: on the way there and back messages may be lost, and others may come
/// that are not the session's.
/// </summary>
internal sealed partial class ClientActor
{
    private ClientLink? _link;
    private long _bytesUnderWay;
    private bool _isToConfirm;

    private bool IsWindowFull => _bytesUnderWay >= _link?.MaxInFlight;

    private ClientLink? LinkOf(Connected connected) => connected.Link == 0 ? null : new ClientLink(
        connected.Link,
        ClientCatalogue.For(Context.System),
        Math.Min(FrameSize.Of(Context.System), connected.Frame),
        ClientLink.LongestReply + ClientLink.Batch)
    {
        LongestRequest = connected.LongestRequest,
        MaxInFlight = connected.WindowInUse,
    };

    private bool IsTooLong(Request request) => _link?.IsLonger(request, _link.LongestRequest) == true;

    /// <summary>What a message means; null if it is not complete, or not from the session.</summary>
    private object? Arrived(object message)
    {
        if (_link is null) return message;
        switch (message)
        {
            case MessagePart part:
                return part.Stream == _link.Id ? Joined(_link, part) : null;
            case ClientOutputs outputs:
                if (outputs.Link != _link.Id) return null;
                if (!_link.Accepts(outputs.Number))
                {
                    Lose("a message of the server did not arrive");
                    return null;
                }
                _isToConfirm |= outputs.IsToBeConfirmed;
                return outputs;
            case Disconnected disconnected:
                return disconnected.Link == _link.Id ? disconnected : null;
            default:
                return message;
        }
    }

    private object? Joined(ClientLink link, MessagePart part)
    {
        _heard = true;
        try
        {
            return link.Join(part) is { } whole ? Arrived(whole) : null;
        }
        catch (SerializationException e)
        {
            Lose($"a message of the server cannot be read: {e.Message}");
            return null;
        }
    }

    /// <summary>Sends what is to go out, in messages of some size, and says what has come.</summary>
    private void SendOverLink(IActorRef session, ClientLink link)
    {
        if (_outgoing.Count == 0 && !_isToConfirm) return;
        var first = 0;
        var bytes = 0L;
        for (var next = 0; next < _outgoing.Count; next++)
        {
            bytes += link.Measure(_outgoing[next].Operation);
            if (bytes < ClientLink.Batch) continue;
            SendRange(first, next + 1);
            (first, bytes) = (next + 1, 0);
        }
        if (first < _outgoing.Count || first == 0) SendRange(first, _outgoing.Count);
        _outgoing.Clear();
        _isToConfirm = false;

        void SendRange(int from, int to) => link.Send(
            session,
            new ClientRequests(_outgoing[from..to].ToArray()) { Link = link.Id, Number = link.Next(), Taken = link.Received },
            Self);
    }
}
