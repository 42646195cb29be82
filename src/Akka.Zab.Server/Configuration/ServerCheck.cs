using Akka.Configuration;
using Akka.Zab.Server.Configuration.Hocon;

namespace Akka.Zab.Server.Configuration;

/// <summary>Everything that is wrong with what a server is given, and what may be missing on this machine only.</summary>
/// <param name="Given">What it was given.</param>
/// <param name="Plan">What it would be; null if it would not start.</param>
/// <param name="Problems">Why it would not start, each with its place.</param>
/// <param name="Warnings">What keeps it from starting on this machine, or means nothing.</param>
internal sealed record ServerCheck(
    GivenSettings Given, ServerPlan? Plan, IReadOnlyList<string> Problems, IReadOnlyList<string> Warnings)
{
    const int MostProblems = 50;

    /// <summary>
    /// Checks everything. The settings are read up to the first that is wrong; so that is left out, and they are read
    /// again.
    /// </summary>
    public static ServerCheck Of(GivenSettings given)
    {
        var problems = new List<string>(given.Problems);
        var warnings = new List<string>(given.Notes);
        var leftOut = new HashSet<string>();
        var rest = given;
        ServerPlan? plan = null;
        while (plan is null && problems.Count < MostProblems)
        {
            try
            {
                plan = ServerPlan.Of(rest);
            }
            catch (ConfigurationException e)
            {
                var sentence = Refusals.Sentence(e);
                var name = rest.NamesIn(sentence).FirstOrDefault();
                // What only follows from something that was left out is none of its own.
                if (!leftOut.Any(left => given.NamesIn(sentence).Any(named => $"{left}.".StartsWith($"{named}.", StringComparison.Ordinal))))
                    (name is not null && GivenFiles.IsMissing(given.Settings, name) ? warnings : problems).Add(given.WithLocation(sentence));
                if (name is null) break;
                leftOut.Add(name);
                rest = rest with { Settings = Without(rest.Settings, name.Split('.')) };
            }
        }
        if (plan is not null)
        {
            warnings.AddRange(plan.Warnings);
            if (problems.Count == 0 && given.Settings.Find("akka", "zab", "data-dir") is not null && !Directory.Exists(plan.Settings.DataFolder))
                warnings.Add(given.WithLocation(
                    $"akka.zab.data-dir: the folder {plan.Settings.DataFolder} does not exist on this machine yet; the server creates it."));
            warnings.AddRange(GivenFiles.Unread.Where(file => GivenFiles.IsMissing(given.Settings, file)).Select(file =>
                given.WithLocation($"{file}: this file does not exist on this machine.")));
        }
        return new ServerCheck(given, problems.Count == 0 ? plan : null, problems, warnings);
    }

    static SectionSetting Without(SectionSetting settings, ReadOnlySpan<string> path)
    {
        var items = new OrderedDictionary<string, Setting>(settings.Items, StringComparer.Ordinal);
        if (path.Length == 1) items.Remove(path[0]);
        else if (items.GetValueOrDefault(path[0]) is SectionSetting section) items[path[0]] = Without(section, path[1..]);
        return settings with { Items = items };
    }
}
