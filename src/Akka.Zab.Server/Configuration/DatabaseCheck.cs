using Akka.Configuration;
using Akka.Zab.Hosting;

namespace Akka.Zab.Server.Configuration;

/// <summary>The part of <c>zab check</c> that reads a server's PostgreSQL database.</summary>
internal static class DatabaseCheck
{
    /// <summary>Returns a warning if other members use the same database; null if they do not.</summary>
    public static string? FindSharing(ServerPlan plan)
    {
        if (plan.Settings is not { Journal.IsPostgres: true, Members.Count: > 1 }) return null;
        const string risk = "If a shared database fails over and loses rows, all its servers lose them at once. "
            + "Give each server its own database, or replicate synchronously.";
        try
        {
            return PostgresDatabase.FindOtherMembers(plan.Settings, plan.Config) is [_, ..] others
                ? $"This server shares its PostgreSQL database with server {string.Join(" and ", others)}. {risk}"
                : null;
        }
        catch (ConfigurationException)
        {
            // The database may be unreachable from this machine, or have no tables yet.
            return null;
        }
    }
}
