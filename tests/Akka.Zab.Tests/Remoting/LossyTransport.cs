using System.Collections.Concurrent;
using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Remote.Transport;
using Akka.Zab.Client.Remoting;
using Google.Protobuf;

namespace Akka.Zab.Tests.Remoting;

/// <summary>A transport that silently drops the next message that contains a given text.</summary>
internal sealed class LossyTransport(ActorSystem system, Config config) : Transport
{
    public const string Setting =
        "akka.remote.dot-netty.tcp.transport-class = \"Akka.Zab.Tests.Remoting.LossyTransport, Akka.Zab.Tests\"";

    private static readonly ConcurrentDictionary<ActorSystem, byte[]> Doomed = new();

    private readonly SocketTransport _inner = new(system, config);

    public override string SchemeIdentifier => _inner.SchemeIdentifier;

    public override long MaximumPayloadBytes => _inner.MaximumPayloadBytes;

    public static void LoseNext(ActorSystem from, string with) => Doomed[from] = Encoding.UTF8.GetBytes(with);

    public static bool HasLost(ActorSystem from) => !Doomed.ContainsKey(from);

    public override async Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        var (address, inner) = await _inner.Listen();
        var listener = new TaskCompletionSource<IAssociationEventListener>();
        _ = listener.Task.ContinueWith(task => inner.SetResult(new Listener(system, task.Result)), TaskScheduler.Default);
        return (address, listener);
    }

    public override bool IsResponsibleFor(Address remote) => _inner.IsResponsibleFor(remote);

    public override async Task<AssociationHandle> Associate(Address remoteAddress) =>
        new Handle(system, await _inner.Associate(remoteAddress));

    public override Task<bool> Shutdown() => _inner.Shutdown();

    private sealed class Listener(ActorSystem system, IAssociationEventListener outer) : IAssociationEventListener
    {
        public void Notify(IAssociationEvent ev) =>
            outer.Notify(new InboundAssociation(new Handle(system, ((InboundAssociation)ev).Association)));
    }

    private sealed class Handle : AssociationHandle
    {
        private readonly ActorSystem _system;
        private readonly AssociationHandle _inner;

        public Handle(ActorSystem system, AssociationHandle inner) : base(inner.LocalAddress, inner.RemoteAddress)
        {
            (_system, _inner) = (system, inner);
            ReadHandlerSource.Task.ContinueWith(task => inner.ReadHandlerSource.SetResult(task.Result), TaskScheduler.Default);
        }

        public override bool Write(ByteString payload) =>
            (Doomed.TryGetValue(_system, out var text) && payload.Span.IndexOf(text) >= 0 && Doomed.TryRemove(_system, out _))
            || _inner.Write(payload);

        [Obsolete("Akka.Remote calls it with a reason.")]
        public override void Disassociate() => _inner.Disassociate();
    }
}
