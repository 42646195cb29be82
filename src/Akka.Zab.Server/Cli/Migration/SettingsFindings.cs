using Akka.Zab.Server.Configuration;
using Akka.Zab.Server.Configuration.Hocon;
using Akka.Zab.Server.Configuration.ZooCfg;

namespace Akka.Zab.Server.Cli.Migration;

/// <summary>Finds what in a zoo.cfg has no counterpart, or is missing from the new server's settings.</summary>
internal static class SettingsFindings
{
    public const string Topic = "settings";

    /// <summary>The settings that describe a server's place and not its behaviour, and may well change in a move.</summary>
    private static readonly string[] _placement =
        ["akka.zab.data-dir", "akka.zab.server-id", "akka.zab.members", "akka.zab.report-standalone"];

    /// <summary>Returns the findings about the new settings and, if they are another file, about ZooKeeper's.</summary>
    /// <param name="given">The new server's settings.</param>
    /// <param name="file">The file that they come from.</param>
    /// <param name="zooCfg">ZooKeeper's configuration file; null if it is unknown.</param>
    public static IEnumerable<Finding> Of(GivenSettings given, string file, string? zooCfg)
    {
        var isSame = zooCfg is null || Path.GetFullPath(zooCfg) == Path.GetFullPath(file);
        var notes = given.Notes.Concat(isSame ? [] : Compare(zooCfg!, given, file));
        var lines = isSame ? null : ReadLines(zooCfg!);
        var protections = given.Protections.Concat(lines is null ? [] : ZooKeeperProtections.Of(lines, zooCfg!));
        var plan = ServerCheck.Of(given).Plan;

        foreach (var note in notes) yield return new Finding(Topic, note);
        if (plan is not null)
        {
            // The same file can lose a port too, through --set.
            var before = isSame && zooCfg is not null ? ReadLines(zooCfg) : lines;
            foreach (var finding in PortFindings.Of(before, plan.Settings)) yield return finding;
        }
        var lost = protections.Where(one => plan is not null && !one.IsKept(plan)).DistinctBy(one => one.Loss);
        // A server that cannot start must be known before ZooKeeper stops.
        string[] exposures = [.. plan?.Exposures ?? []];
        foreach (var text in exposures.Union(lost.Select(one => one.Warning)))
            yield return new Finding("protection", text, IsError: exposures.Contains(text));
        if (lines?.Flag("localSessionsEnabled") ?? plan?.Settings.Sessions.LocalSessions ?? false)
        {
            yield return new Finding(
                "local-sessions",
                "ZooKeeper's local sessions (localSessionsEnabled) are not stored, so they will expire in the move. "
                + "Their clients must open new sessions. Sessions with ephemeral znodes are global, and are kept.");
        }
    }

    /// <summary>Returns null for an unreadable file, which <see cref="Compare"/> reports.</summary>
    private static IReadOnlyList<ZooKeeperLine>? ReadLines(string zooCfg)
    {
        try
        {
            return ZooKeeperFile.AllLines(TextFile.Read(zooCfg), zooCfg);
        }
        catch (Exception e) when (e is RefusedException or HoconException)
        {
            return null;
        }
    }

    private static IEnumerable<string> Compare(string zooCfg, GivenSettings given, string file)
    {
        try
        {
            var theirs = GivenSettings.Read(new ServerOptions(zooCfg, Data: null, Sets: [], Log: null, UntilInputEnds: false));
            return theirs.Notes.Concat(
                from setting in Differences.Of(theirs.Settings)
                where setting.Name is not (ServerPlan.RequireSecret or ServerPlan.RequireAuthorities)
                where !_placement.Contains(setting.Name) && given.Settings.Find(setting.Name.Split('.')) is null
                select $"{setting.Location}: this corresponds to {setting.Name} = {setting.Value}, which {file} does not set.");
        }
        catch (RefusedException e)
        {
            return [$"The settings in {zooCfg} were not compared: {e.Message}"];
        }
    }
}
