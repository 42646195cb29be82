using Akka.Actor;
using Akka.Zab.Client.Coordination;

namespace Akka.Zab.TestKit.Tests.Clusters;

/// <summary>A singleton or entity that answers a string with its host's number.</summary>
internal sealed class Worker : ReceiveActor
{
    private readonly Instances _instances;
    private readonly Instance _self;

    /// <param name="token">The token of a term; null for that of the lease.</param>
    /// <param name="backlog">The number of jobs that always wait in its mailbox.</param>
    public Worker(Instances instances, string name, int host, long? token, int backlog)
    {
        _instances = instances;
        _self = new Instance(name, host, token ?? ZabLease.FencingTokenOf(Context));
        instances.Started(_self);
        for (var job = 0; job < backlog; job++) Self.Tell(job);
        Receive<string>(_ => Sender.Tell(host));
        Receive<Action>(static block => block());
        ReceiveAsync<int>(async job =>
        {
            instances.Worked(_self);
            Self.Tell(job);
            await Task.Delay(1);
        });
    }

    protected override void PostStop() => _instances.Stopped(_self);
}
