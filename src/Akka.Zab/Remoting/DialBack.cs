using System.Security.Cryptography;
using Akka.Actor;
using Akka.Remote.Transport;

namespace Akka.Zab.Remoting;

/// <summary>
/// A short connection to an address that an inbound connection claims. It carries a <see cref="Challenge"/> to the process that
/// really listens there, which answers on its own connection to this server.
/// </summary>
/// <remarks>Its handshake names an actor system that does not exist, so it replaces no association at the other end.</remarks>
internal sealed class DialBack : IHandleEventListener, IDisposable
{
    private const string SystemPrefix = "zab-dial-back-";

    private readonly PortGuard _guard;
    private readonly AssociationHandle _connection;

    private DialBack(PortGuard guard, AssociationHandle connection) => (_guard, _connection) = (guard, connection);

    /// <summary>Whether a handshake's origin is that of another process's dial-back.</summary>
    public static bool IsOne(Address origin) => origin.System.StartsWith(SystemPrefix, StringComparison.Ordinal);

    /// <summary>Connects; returns null if nobody listens at the address.</summary>
    public static async Task<DialBack?> OpenAsync(PortGuard guard, Address peer)
    {
        AssociationHandle connection;
        try
        {
            connection = await guard.Transport.Associate(peer.WithProtocol(guard.Local.Protocol)).ConfigureAwait(false);
        }
        // Transports throw types of their own, and all mean the same here.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            guard.Log.Log(Event.LogLevel.DebugLevel, e, $"Dialling {peer} back failed.");
            return null;
        }
        var dialBack = new DialBack(guard, connection);
        connection.ReadHandlerSource.TrySetResult(dialBack);
        dialBack.Send(ControlFrame.Handshake(guard.Local.WithSystem(SystemPrefix + RandomNumberGenerator.GetHexString(8)), guard.Uid));
        return dialBack;
    }

    /// <summary>Answers a question that arrived on another process's dial-back, on the connections that this one has dialled.</summary>
    public static void Answer(PortGuard guard, Envelope question)
    {
        if (!Challenge.IsReplyPath(question.Sender) || Addresses.Of(question.Sender!) is not { } asker
            || Challenge.Answer(question, asker, guard.MessageAuthenticator) is not { } answer)
        {
            return;
        }
        foreach (var connection in guard.With(asker))
            if (connection.IsDialled) connection.Send(answer);
    }

    public void Send(Proto frame) => _connection.Write(frame.ToByteString());

    public void Notify(IHandleEvent ev)
    {
        // Nothing that arrives here proves anything about the connection in question.
    }

    public void Dispose()
    {
        Send(ControlFrame.Shutdown);
        _connection.Disassociate("the dial-back is over", _guard.Log);
    }
}
