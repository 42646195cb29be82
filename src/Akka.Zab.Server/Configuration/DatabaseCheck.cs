using Akka.Configuration;
using Akka.Zab.Client;
using Akka.Zab.Hosting;

namespace Akka.Zab.Server.Configuration;

/// <summary>The part of <c>zab check</c> that reads a server's databases. It creates nothing.</summary>
internal static class DatabaseCheck
{
    /// <summary>The limit for a whole check. The driver's timeouts apply to each host and query separately.</summary>
    public const int TimeoutSeconds = 6;

    /// <summary>Returns a warning for each configured database that is missing, unusable or shared.</summary>
    public static async Task<IEnumerable<string>> FindAsync(ServerPlan plan)
    {
        StoreSettings[] stores = [plan.Settings.Journal, plan.Settings.Snapshots];
        var checks = stores.Where(static store => store.ConnectionString.Length > 0)
            .DistinctBy(static store => store.ConnectionString).Select(store => FindAsync(plan, store));
        return (await Task.WhenAll(checks)).OfType<SettingProblem>().Select(plan.Given.WithLocation).Distinct();
    }

    private static async Task<SettingProblem?> FindAsync(ServerPlan plan, StoreSettings store)
    {
        var key = $"{store.Key}.connection-string";
        try
        {
            if (store.IsPostgres)
                return await Task.Run(() => CheckPostgres(plan, store)).WaitAsync(TimeSpan.FromSeconds(TimeoutSeconds));
            return DatabaseFiles.NamedFile(store) is { } file && !File.Exists(file)
                ? SettingProblem.About(key, $"the SQLite database {(Secrets.IsHarmless(file) ? $"{file} " : "")}"
                    + "does not exist on this machine yet.")
                : null;
        }
        catch (TimeoutException)
        {
            return store.Problem($"The PostgreSQL database of {key} did not answer within {TimeoutSeconds} s.");
        }
        catch (UnauthorizedAccessException)
        {
            // The data folder belongs to another user, so the owner of the rows cannot be compared with it.
            return null;
        }
        catch (ConfigurationException e) when (e.InnerException is not ArgumentException)
        {
            return Refusals.Problem(e);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // The drivers throw many types, and quote the text that they reject, which may be part of a password.
            return store.Problem(
                $"{key} cannot be used. Check its keywords, values and files, and quote a value with a semicolon.");
        }
    }

    private static SettingProblem? CheckPostgres(ServerPlan plan, StoreSettings store)
    {
        PostgresDatabase.Verify(store);
        if (store == plan.Settings.Journal || !plan.Settings.Journal.IsPostgres)
            ForeignRows.Predict(plan.Settings, plan.Config.WithFallback(ZabSettings.Reference));
        return store == plan.Settings.Journal ? FindSharing(plan) : null;
    }

    /// <summary>Returns a warning if other members use the same database; null if they do not.</summary>
    private static SettingProblem? FindSharing(ServerPlan plan)
    {
        if (plan.Settings.Members.Count <= 1) return null;
        const string risk = "If a shared database fails over and loses rows, all its servers lose them at once. "
            + "Give each server its own database, or replicate synchronously.";
        try
        {
            return PostgresDatabase.FindOtherMembers(plan.Settings, plan.Config) is [_, ..] others
                ? new($"This server shares its PostgreSQL database with server {string.Join(" and ", others)}. {risk}")
                : null;
        }
        catch (ConfigurationException)
        {
            // The database may have no tables yet.
            return null;
        }
    }
}
