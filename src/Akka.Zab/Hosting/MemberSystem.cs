using System.Data.Common;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Zab.Client.Codecs;
using Akka.Zab.History;
using Akka.Zab.Journal;
using Akka.Zab.Protocol;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace Akka.Zab.Hosting;

/// <summary>What a member asks of its actor system, and adds to its configuration.</summary>
internal static class MemberSystem
{
    private const string ConnectionString = "connection-string";

    /// <summary>
    /// Verifies that this actor system is the one that the members' list means, and can carry what members send.
    /// </summary>
    /// <exception cref="ConfigurationException">It is not, or cannot; the message says which key is wrong.</exception>
    public static void Check(ExtendedActorSystem system, ZabSettings settings) =>
        Check(system.Provider.DefaultAddress, system.Settings.Config, settings);

    /// <summary>The same, of an actor system that would have this address and configuration.</summary>
    /// <exception cref="ConfigurationException">It is not the one, or cannot carry it.</exception>
    public static void Check(Address actual, Config config, ZabSettings settings)
    {
        foreach (var store in (StoreSettings[])[settings.Journal, settings.Snapshots]) CheckConnectionString(store);
        if (settings.SystemName is { } name && name != actual.System)
            throw new ConfigurationException(
                $"akka.zab.system-name is {name}, but this actor system is called {actual.System}. An embedded member does not need that setting.");
        if (settings.Self.Address is not { } expected) return;
        if (actual.HasLocalScope)
            throw new ConfigurationException(
                "akka.zab.members names other servers, but this actor system has no remoting: akka.actor.provider " +
                "must be remote or cluster.");
        if (!actual.Equals(expected))
            throw new ConfigurationException(
                $"akka.zab.members says that server {settings.ServerId} is at {expected}, but this actor system " +
                $"is {actual}: the name of the actor system and akka.remote.dot-netty.tcp must agree with it.");
        // A vote may have the list of members, and is not cut; everything else is.
        var needed = EnsembleText.Of(Wiring.Members(settings), long.MaxValue).Length + PeerFilter.Envelope;
        if (FrameSize.Of(config) is var size && size < needed)
            throw new ConfigurationException(
                $"akka.remote.dot-netty.tcp.maximum-frame-size must be at least {needed}b for the list of members, not {size}b.");
    }

    /// <summary>
    /// The defaults of <c>akka.zab</c>, with the database files of this server if other databases are not set; those
    /// are verified.
    /// </summary>
    /// <param name="config">The configuration of the actor system, without those defaults.</param>
    /// <exception cref="ConfigurationException">
    /// A database cannot be used, or an acknowledged write could be lost with it.
    /// </exception>
    public static Config Configuration(ZabSettings settings, Config config, DataFolder folder)
    {
        // The start waits for the answer of a database. A process whose actor system becomes a member by its configuration
        // alone knows only by the exception that it did not, and ends, so that it is started again until the database answers.
        StoreSettings[] stores = [settings.Journal, settings.Snapshots];
        foreach (var store in stores.Where(static store => store.IsPostgres).DistinctBy(static store => store.ConnectionString))
            PostgresDatabase.Verify(store);
        var journal = settings.Journal;
        var isSqliteJournal = config.GetString($"{journal.Key}.class", null) is { } plugIn
            ? plugIn.StartsWith(typeof(SqliteJournal).FullName!, StringComparison.Ordinal)
            : journal.HasOwnPlugIn;
        var defaults = Store<SqliteJournal>(journal, folder.Journal, settings.ServerId, isSqliteJournal)
            .WithFallback(Store<SqliteSnapshots>(settings.Snapshots, folder.Snapshots, settings.ServerId, false))
            .WithFallback(ZabSettings.Reference);
        var file = journal.ConnectionString.Length == 0 ? folder.Journal : DatabaseFiles.NamedFile(journal);
        if (!isSqliteJournal && File.Exists(file))
            SqliteFile.ShareJournal(file, config.WithFallback(defaults).GetConfig(journal.Key));
        return defaults;
    }

    /// <summary>
    /// Waits for what a start may lack for a while: room on the disk, or the database. What is wrong for good is told by
    /// the start itself.
    /// </summary>
    /// <param name="settings">The member that is to start.</param>
    /// <param name="config">The configuration of its actor system.</param>
    /// <param name="say">Is told once what is waited for.</param>
    /// <param name="stop">Stops the waiting.</param>
    /// <returns>What <see cref="Configuration"/> gives for the verified files; null if the start will fail.</returns>
    /// <exception cref="DamagedDataException">The files are damaged, and no other server has the data.</exception>
    public static async Task<Config?> WaitForStoresAsync(
        ZabSettings settings, Config config, Action<string> say, CancellationToken stop)
    {
        for (var told = false; ; told = true)
        {
            try
            {
                using var folder = DataFolder.Open(settings.DataFolder);
                StorageRepair.BeforeStart(settings, config, folder);
                folder.OpenMark(settings.ServerId).Dispose();
                if (settings.Journal.IsPostgres)
                    PostgresDatabase.RequirePrimary(settings.Journal);
                return Configuration(settings, config, folder);
            }
            catch (ConfigurationException e) when (DatabaseLoss.IsTransient(e))
            {
                if (!told)
                    say($"{e.Message} This server waits, and tries again every second. If the disk is full, free some space.");
                await Task.Delay(DatabaseLoss.Pause, stop).ConfigureAwait(false);
            }
            catch (ConfigurationException e) when (e is not DamagedDataException)
            {
                return null;
            }
        }
    }

    /// <summary>Verifies and opens the stores of a member that starts, and adds them to its actor system's configuration.</summary>
    /// <returns>The settings of the member's history.</returns>
    /// <exception cref="ConfigurationException">A store cannot be used.</exception>
    public static HistorySettings OpenStores(ExtendedActorSystem system, ZabSettings settings, DataFolder folder)
    {
        var early = system.Settings.Setup.Get<EarlyTreeSetup>();
        try
        {
            if (!early.HasValue)
                StorageRepair.BeforeStart(settings, system.Settings.Config, folder);
        }
        catch (DamagedDataException damaged)
        {
            system.Settings.InjectTopLevelFallback(ZabSettings.Reference);
            return settings.History with { Refusal = damaged.Message };
        }

        system.Settings.InjectTopLevelFallback(Configuration(settings, system.Settings.Config, folder));
        var config = system.Settings.Config;
        folder.JournalLock = JournalLock.Acquire(settings, config);
        return settings.History with
        {
            Mark = DatabaseFiles.IsSql(settings.Journal, config)
                ? folder.OpenMark(settings.ServerId, warning => system.Log.Warning("{0}", warning))
                : null,
            Tree = early.HasValue ? early.Value.Tree : ReadTree(settings, config),
            IsOnlyWriter = folder.JournalLock is { } held ? () => held.IsCertain : null,
            CanCatchUp = StorageRepair.CanCatchUp(settings),
        };
    }

    /// <summary>Begins to read the tree that the member had last, where the store is a SQLite file.</summary>
    /// <param name="settings">The member.</param>
    /// <param name="config">The configuration of its actor system.</param>
    public static EarlyTree? ReadTree(ZabSettings settings, Config config)
    {
        if (!settings.Snapshots.HasOwnPlugIn)
            return null;
        return EarlyTree.Begin(settings.History.PersistenceId, read =>
        {
            var plugIn = config.GetConfig(settings.Snapshots.Key);
            using var connection = new SqliteConnection(
                new SqliteConnectionStringBuilder(plugIn.GetString(ConnectionString)) { Pooling = false }.ToString());
            connection.Open();
            var rows = new SnapshotRows(plugIn, connection);
            read((name, criteria, take) => rows.Find(name, criteria, take));
        });
    }

    private static void CheckConnectionString(StoreSettings store)
    {
        try
        {
            _ = store.IsPostgres ? new NpgsqlConnectionStringBuilder(store.ConnectionString)
                : store.IsSqlite ? new SqliteConnectionStringBuilder(store.ConnectionString)
                : new DbConnectionStringBuilder { ConnectionString = store.ConnectionString };
        }
        catch (Exception e) when (e is ArgumentException or FormatException)
        {
            // What is wrong with it may be that it shows the password.
            throw new ConfigurationException($"{store.Key}.connection-string must be a connection string of {store.Provider}: KEY=VALUE;KEY=VALUE, with keys that it supports.");
        }
    }

    private static Config Store<TOwnPlugIn>(StoreSettings store, string file, int serverId, bool isExclusive)
    {
        var plugIn = typeof(TOwnPlugIn);
        var set = store.HasOwnPlugIn
            ? $"{store.Key}.class = {Quoted($"{plugIn.FullName}, {plugIn.Assembly.GetName().Name}")}\n" : "";
        if (store.ConnectionString.Length == 0)
        {
            set += $"{store.Key}.{ConnectionString} = {Quoted(SqliteFile.Prepare(file, isExclusive))}\n";
            set += isExclusive ? $"{store.Key}.{JournalTable.ExclusiveKey} = on\n" : "";
            DataOwner.Verify(file, serverId);
        }
        else if (DatabaseFiles.NamedFile(store) is { } named)
        {
            SqliteFile.TryCreate(named);
        }
        return ConfigurationFactory.ParseString(set);
    }

    private static string Quoted(string text) => $"\"{text.Replace("\\", "\\\\").Replace("\"", "\\\"")}\"";
}
