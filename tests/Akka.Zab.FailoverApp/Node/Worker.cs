using Akka.Actor;
using Akka.Event;

namespace Akka.Zab.FailoverApp;

/// <summary>A singleton or an entity. It reports its lifetime, and adds its node's number to each request.</summary>
internal sealed class Worker : ReceiveActor
{
    private readonly NodeEvent _start;

    public Worker(int node, string key, Func<IActorContext, long> tokenOf)
    {
        _start = new NodeEvent(NodeEvent.Now, node, EventKind.Started, key, tokenOf(Context));
        _start.Print();
        Context.System.EventStream.Subscribe<Job>(Self);
        Receive<string>(request =>
        {
            Troublemaker.ThrowIfBad(request);
            Sender.Tell($"{request} {node}");
        });
        ReceiveAsync<Job>(_ =>
        {
            (_start with { At = NodeEvent.Now, Kind = EventKind.Handled }).Print();
            return Task.Delay(Job.Duration);
        });
    }

    public static Props PropsOf(int node, string key, Func<IActorContext, long> tokenOf) =>
        Props.Create(() => new Worker(node, key, tokenOf));

    protected override void PostStop() => (_start with { At = NodeEvent.Now, Kind = EventKind.Stopped }).Print();
}
