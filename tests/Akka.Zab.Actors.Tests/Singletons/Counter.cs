using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Zab.Client.Leadership;

namespace Akka.Zab.Actors.Tests.Singletons;

/// <summary>A singleton that records numbers, answers any text with its fencing token, and throws at a Boolean.</summary>
internal sealed class Counter : ReceiveActor
{
    private readonly Journal _journal;

    public Counter(BecomeLeader term, Journal journal)
    {
        _journal = journal;
        journal.Lifecycle.Enqueue("start");
        Receive<int>(journal.Numbers.Enqueue);
        Receive<bool>(void (_) =>
        {
            journal.Failure.Task.Wait(Hang.Limit);
            throw new FormatException("The test fails this request.");
        });
        Receive<string>(_ => Sender.Tell(term.FencingToken));
    }

    public static Task<long> TokenAsync(IActorRef proxy) => proxy.Ask<long>("token", Hang.Limit);

    protected override void PostStop() => _journal.Lifecycle.Enqueue("stop");

    /// <summary>What the instances on all nodes have done.</summary>
    internal sealed class Journal
    {
        public ConcurrentQueue<string> Lifecycle { get; } = [];

        public ConcurrentQueue<int> Numbers { get; } = [];

        /// <summary>Lets the handler of a Boolean throw.</summary>
        public TaskCompletionSource Failure { get; } = new();

        public Props PropsOf(BecomeLeader term) => Props.Create(() => new Counter(term, this));
    }
}
