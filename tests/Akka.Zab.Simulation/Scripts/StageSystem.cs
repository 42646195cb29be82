using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Sessions;

namespace Akka.Zab.Simulation.Scripts;

/// <summary>The actor system of a stage. Creating one costs more than a script, so idle ones are reused.</summary>
internal sealed class StageSystem : IDisposable
{
    private const string OnOneThread = """
        akka.loglevel = INFO
        akka.stdout-loglevel = OFF
        akka.loggers = []
        akka.log-dead-letters = off
        akka.scheduler.implementation = "Akka.Zab.Simulation.Scripts.StageScheduler, Akka.Zab.Simulation"
        akka.actor.default-dispatcher.type = "Akka.TestKit.CallingThreadDispatcherConfigurator, Akka.TestKit"
        akka.actor.internal-dispatcher.type = "Akka.TestKit.CallingThreadDispatcherConfigurator, Akka.TestKit"
        akka.zab.journal.class = "Akka.Zab.Simulation.Scripts.StageJournal, Akka.Zab.Simulation"
        akka.zab.journal.plugin-dispatcher = "akka.actor.default-dispatcher"
        akka.zab.snapshots.class = "Akka.Zab.Simulation.Scripts.StageSnapshots, Akka.Zab.Simulation"
        akka.zab.snapshots.plugin-dispatcher = "akka.actor.default-dispatcher"
        """;

    private static readonly ConcurrentStack<ActorSystem> Idle = [];

    private readonly List<IActorRef> actors = [];
    private readonly ActorSystem system;
    private bool isDisposed;

    private StageSystem(ActorSystem system) => this.system = system;

    public StageScheduler Scheduler => (StageScheduler)system.Scheduler;

    public StageDisks Disks => StageDisks.Of(system);

    public static StageSystem Take() => new(
        Idle.TryPop(out var idle) ? idle : ActorSystem.Create("stage", ConfigurationFactory.ParseString(OnOneThread)));

    public static void Stop(IActorRef actor) => ((IInternalActorRef)actor).Stop();

    public IActorRef Start<T>(Func<T> create)
        where T : ActorBase
    {
        var actor = system.ActorOf(ActorMaker.Props(create));
        actors.Add(actor);
        return actor;
    }

    /// <summary>A reference that passes its messages to a callback.</summary>
    public IActorRef Ref(string name, Action<object> receive) =>
        new CallbackRef(((ExtendedActorSystem)system).Provider, name, receive);

    public void Dispose()
    {
        if (isDisposed)
            return;
        isDisposed = true;
        actors.ForEach(Stop);
        Scheduler.Reset();
        Disks.Clear();
        Idle.Push(system);
    }

    private sealed class CallbackRef(IActorRefProvider provider, string name, Action<object> receive) : MinimalActorRef
    {
        public override ActorPath Path { get; } = provider.RootPath / name;

        public override IActorRefProvider Provider => provider;

        protected override void TellInternal(object message, IActorRef? sender) => receive(message);
    }
}
