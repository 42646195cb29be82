using Akka.Actor;

namespace Akka.Zab.FailoverApp;

/// <summary>A singleton or an entity. It reports its lifetime, and adds its node's number to each request.</summary>
internal sealed class Worker : ReceiveActor
{
    private readonly NodeEvent _start;

    public Worker(int node, string key, Func<IActorContext, long> tokenOf)
    {
        _start = new NodeEvent(NodeEvent.Now, node, EventKind.Started, key, tokenOf(Context));
        _start.Print();
        Receive<string>(request => Sender.Tell($"{request} {node}"));
    }

    public static Props PropsOf(int node, string key, Func<IActorContext, long> tokenOf) =>
        Props.Create(() => new Worker(node, key, tokenOf));

    protected override void PostStop() => (_start with { At = NodeEvent.Now, Kind = EventKind.Stopped }).Print();
}
