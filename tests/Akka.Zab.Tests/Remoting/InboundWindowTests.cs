using System.Threading.Channels;
using Akka.Actor;
using Akka.Configuration;
using Akka.Remote.Transport;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Protocol;
using Akka.Zab.Remoting;
using Envelope = Akka.Zab.Remoting.Envelope;

namespace Akka.Zab.Tests.Remoting;

/// <summary>A connection is read no faster than Akka.Remote, which the test plays, takes its frames.</summary>
[Trait("Tier", "System")]
public sealed class InboundWindowTests : IDisposable, IAssociationEventListener, IHandleEventListener
{
    private const int Frames = 2000, BodyBytes = 1000;

    private readonly ActorSystem _system = ActorSystem.Create("app", "akka.remote.handshake-timeout = 1h");
    private readonly BufferBudget _budget = new(1 << 30);
    private readonly Channel<Envelope> _mailbox = Channel.CreateUnbounded<Envelope>();
    private readonly TaskCompletionSource _greeted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private PortGuard _guard = null!;

    public void Dispose() => _system.Dispose();

    [Fact]
    public async Task A_mailbox_holds_two_windows_and_one_read_however_much_is_sent()
    {
        var settings = ConfigurationFactory.ParseString("hostname = \"127.0.0.1\", port = 0");
        var transport = new SocketTransport(_system, settings);
        var (address, listener) = await transport.Listen();
        _guard = new PortGuard(_system, transport, address, ServerSecrets.None, MemberFilter.Check)
        {
            ClientBuffers = _budget,
        };
        listener.SetResult(this);
        await using var client = await End.OpenAsync(_system);
        var link = await client.ConnectAsync(address);
        link.Handle.Write(ControlFrame.Handshake(client.Address, 1).ToByteString());
        await _greeted.Task.WaitAsync(Hang.Limit);
        var body = new Payload(SerializerId.Bytes, "", new Proto(new byte[BodyBytes]));
        var frame = new Envelope($"{_guard.Self}/user/orders", null, body).Write().ToByteString();

        for (var i = 0; i < Frames; i++) Assert.True(link.Handle.Write(frame));

        var longest = 0;
        for (var taken = 0; taken < Frames;)
        {
            var next = await _mailbox.Reader.ReadAsync().AsTask().WaitAsync(Hang.Limit);
            longest = Math.Max(longest, _mailbox.Reader.Count);
            if (next.Message.Body.Length == BodyBytes) taken++;
            else await DeliverSlowlyAsync(next);
        }
        Assert.InRange(longest * BodyBytes, InboundWindow.Size / 2, 3 * InboundWindow.Size);
        await transport.Shutdown();
        await Poll.UntilAsync(() => _budget.Used == 0, Hang.Limit);
    }

    void IAssociationEventListener.Notify(IAssociationEvent ev)
    {
        var association = ((InboundAssociation)ev).Association;
        if (association is GuardedConnection) association.ReadHandlerSource.SetResult(this);
        else GuardedConnection.Accept(_guard, association, this);
    }

    void IHandleEventListener.Notify(IHandleEvent ev)
    {
        if (ev is not InboundPayload payload) return;
        if (Envelope.Read(new Proto(payload.Payload.Memory)) is { } envelope) _mailbox.Writer.TryWrite(envelope);
        else _greeted.TrySetResult();
    }

    // The delay gives a connection without a limit the time to fill the mailbox. A correct one passes with any delay.
    private async Task DeliverSlowlyAsync(Envelope marker)
    {
        await Task.Delay(10);
        var path = _guard.Provider.RootPath / ActorPath.Parse(marker.Recipient).Elements;
        _guard.Provider.ResolveActorRef(path).Tell(Array.Empty<byte>());
    }
}
