using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Simulation.Disks;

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
        """ + DiskPlugin.Settings;

    private static readonly ConcurrentStack<ActorSystem> Idle = [];

    private readonly List<IActorRef> actors = [];
    private readonly ActorSystem system;
    private bool isDisposed;

    private StageSystem(ActorSystem system) => this.system = system;

    public StageScheduler Scheduler => (StageScheduler)system.Scheduler;

    public ActorSystem Actors => system;

    public static StageSystem Take() => new(
        Idle.TryPop(out var idle) ? idle : ActorSystem.Create("stage", ConfigurationFactory.ParseString(OnOneThread)));

    public static void Stop(IActorRef actor) => ((IInternalActorRef)actor).Stop();

    public IActorRef Start(Props props)
    {
        var actor = system.ActorOf(props);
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
        DiskPlugin.Attach(system, null);
        Idle.Push(system);
    }

    private sealed class CallbackRef(IActorRefProvider provider, string name, Action<object> receive) : MinimalActorRef
    {
        public override ActorPath Path { get; } = provider.RootPath / name;

        public override IActorRefProvider Provider => provider;

        protected override void TellInternal(object message, IActorRef? sender) => receive(message);
    }
}
