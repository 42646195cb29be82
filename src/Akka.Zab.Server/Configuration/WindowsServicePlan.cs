using Akka.Zab.Hosting;
using Microsoft.Data.Sqlite;

namespace Akka.Zab.Server.Configuration;

/// <summary>Reads the settings of a Windows service, whose relative paths would lead into System32.</summary>
internal static class WindowsServicePlan
{
    /// <exception cref="RefusedException">A setting is invalid, or a path is relative.</exception>
    public static ServerPlan Read(ServerOptions options)
    {
        if (IsRelative(options.ConfigFile)) throw new RefusedException(Refusal("--config"));
        if (IsRelative(options.Data)) throw new RefusedException(Refusal("--data"));
        if (IsRelative(options.Log)) throw new RefusedException(Refusal("--log"));
        var plan = ServerPlan.Read(options);
        return RelativeSettings(plan).FirstOrDefault() is { } name
            ? throw new RefusedException(plan.Given.WithLocation(new(Refusal(name), name)))
            : plan;
    }

    private static IEnumerable<string> RelativeSettings(ServerPlan plan)
    {
        // The default is relative too.
        if (IsRelative(GivenFiles.Text(plan.Given.Settings, GivenFiles.DataDir) ?? "")) yield return GivenFiles.DataDir;
        foreach (var name in GivenFiles.Relative(plan.Given.Settings)) yield return name;
        foreach (var store in new[] { plan.Settings.Journal, plan.Settings.Snapshots })
        {
            if (DatabaseFiles.NamedFile(store) is null) continue;
            if (IsRelative(new SqliteConnectionStringBuilder(store.ConnectionString).DataSource))
                yield return $"{store.Key}.connection-string";
        }
    }

    private static bool IsRelative(string? path) => path is not null && !Path.IsPathFullyQualified(path);

    private static string Refusal(string name) =>
        $"{name} needs an absolute path with a drive, because a Windows service starts in System32.";
}
