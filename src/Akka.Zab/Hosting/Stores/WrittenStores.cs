using System.Data.Common;
using Akka.Actor;
using Akka.Event;
using Akka.Zab.Journal;
using LinqToDB;
using Npgsql;

namespace Akka.Zab.Hosting;

/// <summary>
/// Finds the databases that a member really writes. Akka.Persistence.Sql prefers an application's data options to a
/// store's connection string, and existing members have their data there.
/// </summary>
internal static class WrittenStores
{
    /// <summary>Returns the settings with those databases, and warns of each that the settings do not name.</summary>
    public static ZabSettings Apply(ActorSystem system, ZabSettings settings) =>
        settings with { Journal = Apply(system, settings.Journal), Snapshots = Apply(system, settings.Snapshots) };

    /// <summary>Returns a store with the database of some data options.</summary>
    public static StoreSettings With(this StoreSettings store, DataOptions options) => store with
    {
        Provider = options.ConnectionOptions.ProviderName ?? store.Provider,
        ConnectionString = ConnectionStringOf(options),
        HasOwnPlugIn = false,
        HasDataOptions = true,
    };

    /// <summary>True if two stores name the same database, whatever their other connection options.</summary>
    public static bool IsSameDatabase(StoreSettings one, StoreSettings other) =>
        LocationOf(one) is { } location && location == LocationOf(other);

    private static StoreSettings Apply(ActorSystem system, StoreSettings store)
    {
        var config = system.Settings.Config;
        var usesOptions = config.GetString($"{store.Key}.class", null) is { } plugIn
            ? DatabaseFiles.IsSql(store, config)
                && !plugIn.StartsWith("Akka.Zab.Journal.Sqlite", StringComparison.Ordinal)
            : !store.HasOwnPlugIn;
        var id = config.GetString($"{store.Key}.plugin-id", store.Key);
        if (!usesOptions || ApplicationDataOptions.Find(system, id) is not { } options)
            return store;
        var written = store.With(options);
        if (!IsSameDatabase(store, written))
        {
            system.Log.Warning(
                "{0} is stored in the database of the application's DataOptionsSetup or MultiDataOptionsSetup, not in "
                + "that of {0}.connection-string. To keep the data there, name that database in the setting. To "
                + "separate them, use a MultiDataOptionsSetup with only the application's plug-in ids, and move this "
                + "member's rows before it starts again.", store.Key);
        }
        if (CanConnect(written))
            return written;
        system.Log.Warning(
            "The member cannot open a connection of its own with the DataOptionsSetup of {0}, so it locks and checks "
            + "the database of {0}.connection-string. Make sure that both are the same.", store.Key);
        return store;
    }

    private static string ConnectionStringOf(DataOptions options)
    {
        var given = options.ConnectionOptions;
        using var created = given.ConnectionFactory?.Invoke(options);
        if ((created ?? given.DbConnection) is not NpgsqlConnection postgres)
            return (created ?? given.DbConnection)?.ConnectionString ?? given.ConnectionString ?? "";
        // The connection of a data source hides its password, but a clone shows it.
        using var clone = postgres.CloneWith(postgres.ConnectionString);
        return clone.ConnectionString;
    }

    /// <summary>False if the connection string is not enough, as when a callback supplies the password.</summary>
    private static bool CanConnect(StoreSettings store)
    {
        if (LocationOf(store) is null)
            return false;
        try
        {
            using var connection = store.IsPostgres ? PostgresDatabase.Open(store) : null;
            return true;
        }
        catch (Exception e) when (e is DbException or ArgumentException || DatabaseLoss.IsTransient(e))
        {
            return DatabaseLoss.IsTransient(e);
        }
    }

    /// <summary>Returns null for a connection string that is empty or invalid.</summary>
    private static string? LocationOf(StoreSettings store)
    {
        try
        {
            if (store.ConnectionString.Length == 0)
                return null;
            if (!store.IsPostgres)
                return DatabaseFiles.NamedFile(store) ?? store.ConnectionString;
            var parts = new NpgsqlConnectionStringBuilder(store.ConnectionString);
            var database = parts.Database ?? parts.Username;
            return $"{parts.Host?.ToUpperInvariant()}:{parts.Port}/{database}/{parts.SearchPath}";
        }
        catch (Exception e) when (e is ArgumentException or FormatException)
        {
            return null;
        }
    }
}
