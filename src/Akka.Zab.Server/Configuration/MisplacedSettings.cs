using Akka.Zab.Server.Configuration.Hocon;

namespace Akka.Zab.Server.Configuration;

/// <summary>Tells of settings that a "}" too many or too few has moved into another section.</summary>
internal static class MisplacedSettings
{
    /// <summary>
    /// A sentence on a setting that stands in a section too deep, as it does where a "}" is missing and another was added
    /// at the end; null if it does not.
    /// </summary>
    public static string? TooDeep(IReadOnlyList<string> path)
    {
        if (path is not ["akka", "zab" or "remote", _, ..] || KnownSettings.Find(path) is not null
            || KnownSettings.Find([.. path.SkipLast(1)]) is not SectionSetting { Items.Count: > 0 }) return null;
        for (var outer = path.Count - 2; outer > 0; outer--)
        {
            string[] meant = [.. path.Take(outer), path[^1]];
            if (KnownSettings.Find(meant) is not null)
                return $"{string.Join('.', path)} is not a setting; did you mean {string.Join('.', meant)}? Then a \"}}\" is missing before it.";
        }
        return null;
    }

    /// <summary>
    /// A sentence on a setting that stands outside of its section, as it does where a "}" is too many and that at the end
    /// was taken away; null if it does not. Without its list of members, a server would start alone.
    /// </summary>
    public static string? TooShallow(Setting item, IReadOnlyList<string> path)
    {
        if (path.Count > 2 || (path.Count == 2 && path[0] != "akka") || KnownSettings.Find(path) is not null) return null;
        foreach (var section in (string[][])[["akka", "zab"], ["akka"]])
        {
            if (section.Length < path.Count || KnownSettings.Find([.. section, path[^1]]) is not { } known) continue;
            // Others have names such as version and io for their own.
            var isMeant = (item, known) switch
            {
                (SectionSetting own, SectionSetting ours) => own.Items.Keys.Any(ours.Items.ContainsKey),
                (SectionSetting, _) or (_, SectionSetting) => false,
                _ => section.Length == 2,
            };
            if (isMeant)
                return $"{string.Join('.', path)} has no effect; did you mean {string.Join('.', section)}.{path[^1]}? Then there is a \"}}\" too many before it.";
        }
        return null;
    }
}
