using Akka.Actor;
using Akka.Zab.Client;

namespace Akka.Zab.Sessions;

/// <summary>
/// Ties a remote client to the TLS connection that identified it. Akka.Remote delivers by address, so the next process
/// at that address would otherwise inherit the identity. The client resumes its session, and is identified again.
/// </summary>
/// <param name="inner">The sink for the client's actor.</param>
/// <param name="isSamePeer">True while the address has the certificate that it had at the start.</param>
internal sealed class CertifiedSink(IClientSink inner, Func<bool> isSamePeer) : IClientSink
{
    private IActorRef _session = ActorRefs.Nobody;
    private bool _hasEnded;

    public bool HasWindow => inner.HasWindow;

    public void Offer(OutputBudget.Account account) => inner.Offer(account);

    public object? Admit(object message, IActorRef sender) => Continues() ? inner.Admit(message, sender) : null;

    public void Connected(Connected connected)
    {
        _session = connected.Session;
        if (Continues()) inner.Connected(connected);
        else inner.Refused(DisconnectReason.NotServing);
    }

    public void Refused(DisconnectReason reason) => inner.Refused(reason);

    public void Deliver(ClientOutput[] outputs)
    {
        if (Continues()) inner.Deliver(outputs);
    }

    public void TakeTurn()
    {
        if (Continues()) inner.TakeTurn();
    }

    // Other reasons would flush queued replies.
    public void Disconnected(DisconnectReason reason) =>
        inner.Disconnected(isSamePeer() ? reason : DisconnectReason.MessageLost);

    private bool Continues()
    {
        if (_hasEnded) return false;
        if (isSamePeer()) return true;
        _hasEnded = true;
        _session.Tell(new ReleaseClient(DisconnectReason.MessageLost));
        return false;
    }
}
