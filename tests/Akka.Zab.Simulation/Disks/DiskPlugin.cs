using Akka.Actor;
using Akka.Persistence;

namespace Akka.Zab.Simulation.Disks;

/// <summary>The journal and the snapshot store. It passes each request to a disk, which decides when it ends.</summary>
internal sealed class DiskPlugin : UntypedActor
{
    public const string Settings = """

        akka.zab.journal {
          class = "Akka.Zab.Simulation.Disks.DiskPlugin, Akka.Zab.Simulation"
          plugin-dispatcher = "akka.actor.default-dispatcher"
          recovery-event-timeout = 300s
        }
        akka.zab.snapshots {
          class = "Akka.Zab.Simulation.Disks.DiskPlugin, Akka.Zab.Simulation"
          plugin-dispatcher = "akka.actor.default-dispatcher"
        }
        """;

    private readonly Mount mount = new Provider().Apply(Context.System);

    public delegate void Handler(string persistenceId, object request, IActorRef sender);

    /// <summary>Sets who gets the requests of an actor system.</summary>
    public static void Attach(ActorSystem system, Handler? handler) => new Provider().Apply(system).Handler = handler;

    protected override void OnReceive(object message)
    {
        var persistenceId = message switch
        {
            WriteMessages write => write.Messages.OfType<AtomicWrite>().First().PersistenceId,
            ReplayMessages replay => replay.PersistenceId,
            DeleteMessagesTo delete => delete.PersistenceId,
            SaveSnapshot save => save.Metadata.PersistenceId,
            LoadSnapshot load => load.PersistenceId,
            DeleteSnapshots delete => delete.PersistenceId,
            _ => null,
        };
        if (persistenceId is not null)
            mount.Handler?.Invoke(persistenceId, message, Sender);
    }

    private sealed class Mount : IExtension
    {
        public Handler? Handler { get; set; }
    }

    private sealed class Provider : ExtensionIdProvider<Mount>
    {
        public override Mount CreateExtension(ExtendedActorSystem system) => new();
    }
}
