using Akka.Remote.Transport;
using Akka.Zab.Client.Remoting;

namespace Akka.Zab.Remoting;

/// <summary>
/// Limits the frames of one connection that wait in the mailboxes of Akka.Remote, which have no limit and report no
/// progress. After each window of frames it passes a marker through those mailboxes, and the connection is not read
/// until the previous marker has arrived. Only the connection's read loop uses it.
/// </summary>
internal sealed class InboundWindow
{
    /// <summary>The bytes between two markers. The frame that completes a window may exceed it.</summary>
    public const int Size = 64 << 10;

    // The objects that wrap a frame in a mailbox.
    private const int FrameOverhead = 128;

    private readonly PortGuard _guard;
    private readonly SocketAssociation _association;
    private readonly BufferBudget.Account _account;
    private Task _previous = Task.CompletedTask;
    private long _bytes;

    public InboundWindow(PortGuard guard, SocketAssociation association, BufferBudget budget) =>
        (_guard, _association, _account) = (guard, association, association.LimitBuffers(budget));

    /// <summary>Counts a frame that was passed to Akka.Remote's <paramref name="reader"/>.</summary>
    public void Passed(int length, IHandleEventListener reader)
    {
        if (!_account.IsOpen || (_bytes += length + FrameOverhead) < Size) return;
        _association.PauseReading(_previous);
        (_previous, _bytes) = (AwaitMarkerAsync(_bytes, reader), 0);
    }

    /// <summary>Ends the limits. Servers pace each other, and clients must not break their links.</summary>
    public void Lift() => _account.Close();

    private async Task AwaitMarkerAsync(long bytes, IHandleEventListener reader)
    {
        var arrived = new TaskCompletionSource<byte[]>(TaskCreationOptions.RunContinuationsAsynchronously);
        var provider = _guard.Provider;
        var recipient = provider.CreateFutureRef(arrived);
        provider.RegisterTempActor(recipient, recipient.Path);
        _account.Add(bytes);
        var marker = new Envelope(recipient.Path.ToStringWithAddress(_guard.Self), null, Payload.Empty);
        reader.Notify(new InboundPayload(marker.Write().ToByteString()));
        // A reader that Akka.Remote has replaced discards the marker, as it does the frames.
        await ((Task)arrived.Task.WaitAsync(_guard.Timeout)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        provider.UnregisterTempActor(recipient.Path);
        _account.Add(-bytes);
    }
}
