using Akka.Zab.Client;
using Akka.Zab.Server.Configuration.Hocon;

namespace Akka.Zab.Server.Configuration;

/// <summary>Suggests the intended setting for an unknown key.</summary>
internal static class UnknownKeys
{
    /// <summary>Returns an error for a quoted key whose dots were meant as a path; otherwise null.</summary>
    public static string? DotsWithin(IReadOnlyList<string> path)
    {
        if (!path[^1].Contains('.')) return null;
        string[] names = [.. path.SkipLast(1), .. path[^1].Split('.')];
        return KnownSettings.Find(names) is null && names is not ["akka", "zab", ..]
            ? null
            : $"\"{path[^1]}\" in quotation marks is a single name, dots included: write {string.Join('.', names)} without them.";
    }

    /// <summary>Returns the problem with an unknown key; null if its section allows arbitrary keys.</summary>
    public static SettingProblem? Explain(Setting item, IReadOnlyList<string> path)
    {
        var (name, whole) = (path[^1], string.Join('.', path));
        if (path.Count == 1)
        {
            // Users may define their own top-level keys for substitutions.
            return item is SectionSetting own && Suggestion.For(name, ["zab"]) is not null
                && own.Items.Keys.Any(key => KnownSettings.Find(["akka", "zab", key]) is not null)
                ? new($"the section {name} has no effect; did you mean akka.zab?", whole) : null;
        }
        if (path[0] != "akka" || !name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_')
            || KnownSettings.Find([.. path.SkipLast(1)]) is not SectionSetting section) return null;
        var isSection = item is SectionSetting;
        var suggestion = WithDots(name, section)
            ?? Suggestion.For(name, section.Items.Where(known => known.Value is SectionSetting == isSection).Select(known => known.Key))
            ?? section.Items.Where(known => known.Value is SectionSetting below && below.Items.TryGetValue(name, out var same)
                && same is SectionSetting == isSection).Select(known => $"{known.Key}.{name}").FirstOrDefault();
        // All of remoting's settings are known. Other sections may hold settings of extensions.
        if (suggestion is null && path is not (["akka", "remote", _] or ["akka", "remote", "dot-netty", ..]))
            return null;
        var end = suggestion is null ? ", and has no effect." : $"; did you mean {suggestion}?";
        // A typo in the transport's settings would open the wrong port or disable encryption, so it is an error.
        var isError = path is ["akka", "zab", ..]
            || (path is ["akka", "remote", "dot-netty", "tcp", ..] && suggestion is not null);
        return new($"{whole} is not a setting of Akka.NET{end}", whole) { IsError = isError };
    }

    /// <summary>Finds the path that equals a name with its dots omitted, such as actor.provider for actorprovider.</summary>
    private static string? WithDots(string name, SectionSetting section)
    {
        foreach (var (part, item) in section.Items)
        {
            if (!name.StartsWith(part, StringComparison.Ordinal)) continue;
            var rest = name[part.Length..];
            if (rest.Length == 0) return part;
            if (item is SectionSetting below && WithDots(rest, below) is { } found) return $"{part}.{found}";
        }
        return null;
    }
}
