using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.History;
using Akka.Zab.Hosting;
using Akka.Zab.Replica;
using Akka.Zab.Tree;

namespace Akka.Zab.Offline;

/// <summary>The journal and snapshots of a server whose peer does not run, in an actor system without ports. For one writer.</summary>
internal sealed class OfflineJournal : IAsyncDisposable
{
    private const string OfflineConfig = """
        akka { actor.provider = local, extensions = [], loglevel = WARNING, stdout-loglevel = OFF }
        """;

    private static readonly TimeSpan JournalTimeout = TimeSpan.FromMinutes(5);

    /// <summary>The stores retry a failed write forever, as a running server needs, so a command fails when nothing is written.</summary>
    private static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(30);

    private readonly ActorSystem system;
    private readonly IActorRef peer;
    private long lastCommand;
    private long written;

    private OfflineJournal(DataFolder folder, ActorSystem system, IActorRef peer) =>
        (Folder, this.system, this.peer) = (folder, system, peer);

    public DataFolder Folder { get; }

    /// <summary>A sentence about rows that the journal has lost; null if it is intact.</summary>
    public string? Damage { get; private init; }

    /// <summary>True if an earlier restore had left its marker.</summary>
    public bool WasIncomplete { get; private init; }

    /// <summary>True once a write has been started.</summary>
    public bool IsChanged => lastCommand > 0;

    /// <summary>Receives the number of bytes of snapshots that are written so far, on any thread.</summary>
    public Action<long>? Progress { get; set; }

    /// <summary>Locks the data folder of a server, and reads its journal.</summary>
    /// <param name="settings">The server's settings.</param>
    /// <param name="config">The configuration of the server's actor system.</param>
    /// <param name="salvages">True to fall back to files that were moved aside as damaged, if there is no other history.</param>
    /// <param name="installs">True if the caller installs a tree: see <see cref="RestoreMarker"/>.</param>
    /// <param name="adopts">True to take over rows in PostgreSQL that belong to another data folder.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    /// <exception cref="ConfigurationException">The data cannot be used or belongs to another server, or the server is running.</exception>
    public static async Task<(OfflineJournal Journal, Recovered Recovered)> OpenAsync(
        ZabSettings settings, Config config, bool salvages, bool installs, bool adopts = false,
        CancellationToken cancellationToken = default)
    {
        var folder = DataFolder.Open(settings.DataFolder);
        ActorSystem? system = null;
        try
        {
            var wasIncomplete = RestoreMarker.IsIn(folder.Path);
            if (!installs)
                RestoreMarker.Refuse(folder);
            // Opening the database would checkpoint a damaged write-ahead log away.
            var damage = StorageRepair.BeforeChange(settings, config, folder, salvages);
            // A database that exists already is marked only once it is known to be empty.
            if (installs && settings.Journal.ConnectionString.Length == 0 && !File.Exists(folder.Journal))
                RestoreMarker.Create(folder);
            var databases = new MemberDatabases(settings, config, folder);
            databases.Prepare();
            config = ConfigurationFactory.ParseString(OfflineConfig).WithFallback(databases.Config);
            system = ActorSystem.Create("zab-vote", config);
            var owner = databases.Owner is null ? null : databases.Owner with { Adopts = adopts };
            var (history, stores) = (settings.History, JournalStores.Offline(owner));
            var peer = system.ActorOf(Props.Create(() => new OfflinePeer(history, stores)));
            var journal = new OfflineJournal(folder, system, peer)
            {
                Damage = damage,
                WasIncomplete = wasIncomplete,
            };
            return (journal, await journal.AskAsync<Recovered>(new OpenHistory(), JournalTimeout, cancellationToken).ConfigureAwait(false));
        }
        catch
        {
            if (system is not null)
                await system.Terminate().ConfigureAwait(false);
            folder.Dispose();
            throw;
        }
    }

    /// <summary>Returns the number for the next command.</summary>
    public long Next() => ++lastCommand;

    /// <summary>
    /// Replaces the history. The server has no vote afterwards, so it cannot serve the tree if the caller is
    /// interrupted.
    /// </summary>
    /// <inheritdoc cref="WriteAsync(HistoryCommand, CancellationToken)"/>
    public Task InstallAsync(long zxid, IEnumerable<byte[]> chunks, int epoch, CancellationToken cancellationToken) => WriteAsync(
        new EstablishEpoch(Next(), epoch, new InstalledSnapshot(zxid, Reported(chunks)), zxid, [], VoteState.Lost), cancellationToken);

    /// <summary>Completes when the command is durable.</summary>
    /// <exception cref="ConfigurationException">The database cannot be written.</exception>
    public Task WriteAsync(HistoryCommand command, CancellationToken cancellationToken) => WriteAsync([command], null, cancellationToken);

    /// <summary>Completes when the commands are durable.</summary>
    /// <param name="commands">At least one command.</param>
    /// <param name="committed">The tree after them, in case a snapshot is due; null to take none.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="ConfigurationException">The database cannot be written.</exception>
    public async Task WriteAsync(HistoryCommand[] commands, ZnodeTree? committed, CancellationToken cancellationToken)
    {
        var write = AskAsync<Durable>(new Write(commands, committed), Timeout.InfiniteTimeSpan, cancellationToken);
        while (true)
        {
            var before = Volatile.Read(ref written);
            try
            {
                await write.WaitAsync(StallTimeout, cancellationToken).ConfigureAwait(false);
                return;
            }
            catch (TimeoutException)
            {
                if (Volatile.Read(ref written) == before)
                {
                    throw new ConfigurationException(
                        $"Nothing could be written to the database of {Folder.Path} for {StallTimeout.TotalSeconds} s. "
                        + "Check that its disk has room and that it is reachable, and run the command again.");
                }
            }
        }
    }

    /// <summary>Closes the database, and unlocks the data folder.</summary>
    public async ValueTask DisposeAsync()
    {
        await system.Terminate().ConfigureAwait(false);
        Folder.Dispose();
    }

    private async Task<T> AskAsync<T>(object request, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var answer = await peer.Ask<object>(request, timeout, cancellationToken).ConfigureAwait(false);
        return answer is HistoryFailed failed ? throw new ConfigurationException(failed.Reason) : (T)answer;
    }

    private IEnumerable<byte[]> Reported(IEnumerable<byte[]> chunks)
    {
        foreach (var chunk in chunks)
        {
            yield return chunk;
            var total = Interlocked.Add(ref written, chunk.Length);
            Progress?.Invoke(total);
        }
    }

    private sealed record Write(HistoryCommand[] Commands, ZnodeTree? Committed);

    /// <summary>Acts as the server's peer and replica.</summary>
    private sealed class OfflinePeer(HistorySettings settings, JournalStores stores) : UntypedActor
    {
        private readonly IActorRef history = Context.ActorOf(
            HistoryActor.Props(settings, stores, HistoryServices.Unmonitored(TimeProvider.System), Context.Self),
            "history");
        private IActorRef asker = ActorRefs.Nobody;
        private long awaited;

        // The history takes no snapshot of the empty tree.
        private ZnodeTree committed = ZnodeTree.Empty;

        protected override void OnReceive(object message)
        {
            switch (message)
            {
                case OpenHistory:
                    asker = Sender;
                    history.Tell(message);
                    break;
                case Write write:
                    (asker, awaited, committed) = (Sender, write.Commands[^1].Number, write.Committed ?? ZnodeTree.Empty);
                    foreach (var command in write.Commands)
                        history.Tell(command);
                    break;
                case GetTree:
                    Sender.Tell(new TreeSnapshot(committed));
                    break;
                case Durable durable when durable.Number == awaited:
                case Recovered or HistoryFailed:
                    asker.Tell(message);
                    break;
            }
        }
    }
}
