using System.Threading.Channels;
using Akka.Actor;
using Akka.Zab.Client;

namespace Akka.Zab.Actors.Tests.Messages;

/// <summary>A user actor that follows one <see cref="ActorUse"/>, and whose stop the test can delay.</summary>
internal sealed class ContractActor
{
    private readonly Channel<object> _received = Channel.CreateUnbounded<object>();
    private readonly TaskCompletionSource _stopping = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly SupervisorStrategy? _strategy;
    private volatile Task _mayStop = Task.CompletedTask;

    public ContractActor(ActorSystem system, ActorUse use, ActorTools tools, SupervisorStrategy? strategy = null)
    {
        (Use, Tools, _strategy) = (use, tools, strategy);
        // Its own thread lets the actor block without starving the pool.
        Ref = system.ActorOf(Props.Create(() => new Instance(this)).WithDispatcher("akka.io.pinned-dispatcher"));
    }

    public ActorUse Use { get; }

    public ActorTools Tools { get; }

    public IActorRef Ref { get; }

    /// <summary>Completes when the actor's children have stopped, and its <c>PostStop</c> has begun.</summary>
    public Task Stopping => _stopping.Task.WaitAsync(Hang.Limit);

    public void DelayStop(Task until) => _mayStop = until;

    /// <summary>Runs an action in the actor.</summary>
    public Task RunAsync(Action<IActorContext> action) => Ref.Ask<Done>(action, Hang.Limit);

    /// <summary>Restarts the actor, and skips the messages of the earlier instance.</summary>
    public async Task RestartAsync()
    {
        Ref.Tell(new IOException("The test restarts this actor."));
        while (await NextAsync() is not Restarted)
        {
        }
    }

    public Task<object> NextAsync() => _received.Reader.ReadAsync().AsTask().WaitAsync(Hang.Limit);

    /// <summary>Returns the next confirmation of the use.</summary>
    public Task<object> BegunAsync() => SkipToAsync(Use.Confirmation);

    public async Task<object> SkipToAsync(Type type)
    {
        while (true)
            if (await NextAsync() is var message && type.IsInstanceOfType(message)) return message;
    }

    /// <summary>Returns the unread messages that the client or the client actor has caused so far.</summary>
    public async Task<List<object>> ReceivedAsync()
    {
        await Tools.Zab.SyncAsync();
        Tools.Front.Tell(new Sync("/"), Ref);
        var messages = new List<object>();
        while (await NextAsync() is var message and not SyncReply) messages.Add(message);
        return messages;
    }

    private sealed record Restarted;

    private sealed class Instance : UntypedActor
    {
        private readonly ContractActor _test;

        public Instance(ContractActor test)
        {
            _test = test;
            test.Use.Begin(Context, test.Tools);
        }

        protected override SupervisorStrategy SupervisorStrategy() => _test._strategy ?? base.SupervisorStrategy();

        protected override void PostRestart(Exception reason) => _test._received.Writer.TryWrite(new Restarted());

        protected override void PostStop()
        {
            _test._stopping.TrySetResult();
            _test._mayStop.Wait(Hang.Limit);
            _test.Use.End?.Invoke(_test.Tools);
        }

        protected override void OnReceive(object message)
        {
            switch (message)
            {
                case Exception failure:
                    throw failure;
                case Action<IActorContext> action:
                    action(Context);
                    Sender.Tell(Done.Instance);
                    break;
                default:
                    _test._received.Writer.TryWrite(message);
                    break;
            }
        }
    }
}
