using System.Net;
using Akka.Actor;
using Akka.Zab.Admin.Security;
using Akka.Zab.Client;
using Akka.Zab.Client.Diagnostics;
using Akka.Zab.Client.Transport;
using Akka.Zab.Hosting;
using Akka.Zab.Sessions;

namespace Akka.Zab.Admin.Znodes;

/// <summary>
/// Connects a client to the member in this process as the port for ZooKeeper's clients does it: the session is known by the
/// address and the certificate of whoever asks by HTTP.
/// </summary>
internal sealed class CallerTransport(MemberActors member, Caller caller) : ClientTransport(new ClientTelemetry("akka.zab", ""))
{
    IActorRef? _door;

    public override DnsEndPoint? LastServer => null;

    public override int ServerCount => 1;

    public override IActorRef NextServer(IActorContext client) =>
        _door ??= client.ActorOf(Props.Create(() => new Door(member, caller)));

    /// <summary>Asks the member for a session in the client's name.</summary>
    sealed class Door(MemberActors member, Caller caller) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is not Connect connect) return;
            var sink = new ActorSink(Sender, member.Clients) { SendsItself = true };
            member.Sessions.Tell(new AttachClient(connect, sink, caller.Remote) { Certificate = caller.Certificate });
        }
    }
}
