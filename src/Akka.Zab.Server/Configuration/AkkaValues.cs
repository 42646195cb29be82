using Akka.Zab.Client;
using Akka.Zab.Server.Configuration.Hocon;

namespace Akka.Zab.Server.Configuration;

/// <summary>
/// Validates and normalizes Akka.NET's settings. Akka.NET reads a string as an empty list, and accepts neither <c>yes</c> nor
/// <c>1.5MiB</c>. Each setting's type is inferred from its default. An invalid value is reported and omitted.
/// </summary>
/// <param name="referred">The top-level names that substitutions refer to.</param>
internal sealed class AkkaValues(IReadOnlySet<string> referred)
{
    // Keywords that Akka.NET accepts instead of a number, a duration or a size.
    private static readonly string[] _keywords =
        ["on", "off", "true", "false", "yes", "no", "auto", "infinite", "unlimited", "undefined"];

    /// <summary>The errors, each with its location.</summary>
    public List<string> Problems { get; } = [];

    /// <summary>The settings that have no effect, each with its location.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>Returns the normalized settings.</summary>
    public SectionSetting Normalize(SectionSetting settings) => NormalizeSection(settings, []);

    private SectionSetting NormalizeSection(SectionSetting settings, IReadOnlyList<string> path)
    {
        var normalized = SectionSetting.Empty(settings.Location);
        foreach (var (name, item) in settings.Items)
        {
            List<string> here = [.. path, name];
            var wrong = UnknownKeys.DotsWithin(here) ?? MisplacedSettings.TooDeep(here)
                ?? (path.Count == 0 && referred.Contains(name) ? null : MisplacedSettings.TooShallow(item, here));
            if (wrong is not null)
            {
                Problems.Add($"{item.Location}: {wrong}");
                continue;
            }
            // An empty string that repeats the default is omitted, because Akka.NET would treat it as a value.
            if (here.Count > 1 && item is TextSetting { Text: "" } && KnownSettings.Find(here) is TextSetting { Text: "" }) continue;
            // ZabSettings validates akka.zab, except for the sections that Akka.NET reads.
            var isOurs = here is ["akka", "zab", not ("journal" or "snapshots" or "dispatcher"), ..];
            if (isOurs) normalized.Items.Add(name, item is SectionSetting section ? NormalizeSection(section, here) : item);
            else if (Normalize(item, here) is { } value) normalized.Items.Add(name, value);
        }
        return normalized;
    }

    private Setting? Normalize(Setting item, List<string> path)
    {
        var known = KnownSettings.Find(path);
        if (known is null && UnknownKeys.Explain(item, path) is { } unknown)
        {
            if (unknown.IsError) return Reject(item, unknown.Text);
            Warnings.Add($"{item.Location}: {unknown.Text}");
        }
        if (path[0] != "akka") return item;
        foreach (var type in TypeNames.Missing(item, path))
            Warnings.Add($"{type.Location}: {string.Join('.', path)}: there is no type {type.Text} on this machine.");
        if (path is ["akka", "cluster", "seed-nodes"] && AkkaRules.WrongSeedNode(item) is { } wrong)
            return Reject(wrong, path, $"must be a list of addresses such as \"akka.tcp://zab@server1:4051\", not {Shown(wrong.Text)}");
        return (item, known) switch
        {
            (SectionSetting section, null or SectionSetting) => NormalizeSection(section, path),
            (TextSetting text, ListSetting) => text.Text.Length > 0 && text.Text.AsSpan().IndexOfAny(", ;") < 0
                || TypeNames.IsOne(text.Text)
                ? new ListSetting(text.Location, [text])
                : Reject(text, path, "must be a list such as [one, two], or [] for none"),
            (TextSetting or ListSetting, SectionSetting { Items.Count: > 0 }) =>
                Reject(item, path, "is a section and cannot be set to a value"),
            (SectionSetting, TextSetting { Text.Length: > 0 } or ListSetting) => Reject(item, path, "is a single value, not a section"),
            (ListSetting, TextSetting { Text.Length: > 0 }) => Reject(item, path, "is a single value, not a list"),
            (TextSetting text, TextSetting value) => Normalize(text, value.Text, path),
            _ => item,
        };
    }

    private TextSetting? Normalize(TextSetting given, string known, List<string> path)
    {
        var text = given.Text;
        if (AkkaRules.Of(path) is { } rule)
        {
            return rule.Read(text) is { } read
                ? given with { Text = read }
                : Reject(given, path, $"must be {rule.Expected}, not {Shown(text)}");
        }
        var isNumber = text.Length > 0 && (char.IsAsciiDigit(text[0]) || text[0] is '-' or '.');
        if (AkkaRules.Flag(known) is not null)
        {
            return AkkaRules.Flag(text) is { } flag ? given with { Text = flag }
                : isNumber ? given : Reject(given, path, $"must be on or off, not {Shown(text)}");
        }
        if (known.Length == 0 || !char.IsAsciiDigit(known[0])) return given;
        if (_keywords.Contains(text.ToLowerInvariant())) return given;
        if (char.IsAsciiLetter(known[^1]))
        {
            // 1m is a minute or a mebibyte.
            var (isTime, isSize) = (Quantity.TryReadTime(known, out _, out _), Quantity.TryReadSize(known, out _, out _));
            string? wrong = null;
            if (isTime && Quantity.TryReadTime(text, out _, out wrong)) return given;
            // Akka.NET accepts only whole numbers in sizes.
            if (isSize && Quantity.TryReadSize(text, out var bytes, out wrong))
                return text.Contains('.') ? given with { Text = $"{(long)bytes}b" } : given;
            if (isTime || isSize)
            {
                return Reject(
                    given, path,
                    $"must be a {(isTime ? "time" : "size")}, not {Shown(text)}{(wrong is null ? "" : $": {wrong}")}");
            }
        }
        return isNumber || !known.All(c => char.IsAsciiDigit(c) || c == '.')
            ? given : Reject(given, path, $"must be a number, not {Shown(text)}");
    }

    private TextSetting? Reject(Setting item, List<string> path, string what) =>
        Reject(item, $"{string.Join('.', path)} {what}.");

    private TextSetting? Reject(Setting item, string sentence)
    {
        Problems.Add($"{item.Location}: {sentence}");
        return null;
    }

    private static string Shown(string text) => text.Length == 0 ? "empty" : text;
}
