using Akka.Event;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace Akka.Zab.TestKit;

/// <summary>An outbound Akka.Remote connection that a fault can end at once, in both directions.</summary>
internal sealed class FaultableConnection : AssociationHandle, IHandleEventListener
{
    private readonly AssociationHandle _inner;
    private readonly Action<FaultableConnection> _onClosed;
    private volatile bool _isCut;

    public FaultableConnection(AssociationHandle inner, Action<FaultableConnection> onClosed)
        : base(inner.LocalAddress, inner.RemoteAddress)
    {
        _inner = inner;
        _onClosed = onClosed;
        WithListener(_ => inner.ReadHandlerSource.TrySetResult(this));
    }

    /// <summary>Passes nothing on from now on, and tells both ends that the network has failed.</summary>
    public void Cut()
    {
        if (Interlocked.Exchange(ref _isCut, true)) return;
        Close();
        WithListener(static listener => listener.Notify(new Disassociated(DisassociateInfo.Unknown)));
    }

    public override bool Write(ByteString payload) => _isCut || _inner.Write(payload);

    [Obsolete("Use the method that states reasons.")]
    public override void Disassociate() => Close();

    public void Notify(IHandleEvent ev)
    {
        if (ev is Disassociated) _onClosed(this);
        if (!_isCut) ReadHandlerSource.Task.Result.Notify(ev);
    }

    private void Close()
    {
        _onClosed(this);
        _inner.Disassociate("The connection has ended.", NoLogger.Instance);
    }

    private void WithListener(Action<IHandleEventListener> action) => ReadHandlerSource.Task.ContinueWith(
        listener => action(listener.Result), CancellationToken.None,
        TaskContinuationOptions.ExecuteSynchronously | TaskContinuationOptions.OnlyOnRanToCompletion,
        TaskScheduler.Default);
}
