using Akka.Zab.Client;
using Akka.Zab.Server.Configuration.Hocon;

namespace Akka.Zab.Server.Configuration;

/// <summary>
/// Writes the values of Akka.NET's own settings as Akka.NET reads them: it takes a text where a list belongs for an empty
/// list, and knows neither <c>yes</c> nor <c>1.5MiB</c>. The defaults tell what each setting is. What cannot be that is a
/// problem, and left out.
/// </summary>
/// <param name="referred">Outermost names that are there for others to refer to.</param>
internal sealed class AkkaValues(IReadOnlySet<string> referred)
{
    // They stand for a number, a time or a size that there is not.
    static readonly string[] _noNumber = ["on", "off", "true", "false", "yes", "no", "auto", "infinite", "unlimited", "undefined"];

    readonly List<string> _problems = [];
    readonly List<string> _warnings = [];

    /// <summary>What cannot be, each with its place.</summary>
    public IReadOnlyList<string> Problems => _problems;

    /// <summary>What is set but means nothing to Akka.NET, each with its place.</summary>
    public IReadOnlyList<string> Warnings => _warnings;

    /// <summary>The same settings as Akka.NET reads them.</summary>
    public SectionSetting Fit(SectionSetting settings) => FitSection(settings, []);

    SectionSetting FitSection(SectionSetting settings, IReadOnlyList<string> path)
    {
        var fitted = SectionSetting.Empty(settings.Location);
        foreach (var (name, item) in settings.Items)
        {
            List<string> here = [.. path, name];
            var wrong = UnknownKeys.DotsWithin(here) ?? MisplacedSettings.TooDeep(here)
                ?? (path.Count == 0 && referred.Contains(name) ? null : MisplacedSettings.TooShallow(item, here));
            if (wrong is not null)
            {
                _problems.Add($"{item.Location}: {wrong}");
                continue;
            }
            // An empty text where that is the default says nothing; Akka.NET would take it for a value.
            if (here.Count > 1 && item is TextSetting { Text: "" } && KnownSettings.Find(here) is TextSetting { Text: "" }) continue;
            // ZabSettings judges what is under akka.zab, but for what others read there.
            var isOurs = here is ["akka", "zab", not ("journal" or "snapshots" or "dispatcher"), ..];
            if (isOurs) fitted.Items.Add(name, item is SectionSetting section ? FitSection(section, here) : item);
            else if (Fit(item, here) is { } value) fitted.Items.Add(name, value);
        }
        return fitted;
    }

    Setting? Fit(Setting item, List<string> path)
    {
        var known = KnownSettings.Find(path);
        if (known is null && UnknownKeys.Meant(item, path) is { } unknown)
        {
            // A slip in the settings of the port would open another, or leave encryption out.
            if (path is ["akka", "zab", ..] || (path is ["akka", "remote", "dot-netty", "tcp", ..] && unknown.EndsWith('?')))
                return Wrong(item, unknown);
            _warnings.Add($"{item.Location}: {unknown}");
        }
        if (path[0] != "akka") return item;
        foreach (var type in TypeNames.Missing(item, path)) _warnings.Add($"{type.Location}: {string.Join('.', path)}: there is no type {type.Text} on this machine.");
        if (path is ["akka", "cluster", "seed-nodes"] && AkkaRules.WrongSeedNode(item) is { } wrong)
            return Wrong(wrong, path, $"must be a list of addresses such as \"akka.tcp://zab@server1:4051\", not {Shown(wrong.Text)}");
        return (item, known) switch
        {
            (SectionSetting section, null or SectionSetting) => FitSection(section, path),
            (TextSetting text, ListSetting) => text.Text.Length > 0 && text.Text.AsSpan().IndexOfAny(", ;") < 0
                || TypeNames.IsOne(text.Text)
                ? new ListSetting(text.Location, [text])
                : Wrong(text, path, "must be a list such as [one, two], or [] for none"),
            (TextSetting or ListSetting, SectionSetting { Items.Count: > 0 }) =>
                Wrong(item, path, "is a section and cannot be set to a value"),
            (SectionSetting, TextSetting { Text.Length: > 0 } or ListSetting) => Wrong(item, path, "is a single value, not a section"),
            (ListSetting, TextSetting { Text.Length: > 0 }) => Wrong(item, path, "is a single value, not a list"),
            (TextSetting text, TextSetting value) => Fit(text, value.Text, path),
            _ => item,
        };
    }

    TextSetting? Fit(TextSetting given, string known, List<string> path)
    {
        var text = given.Text;
        if (AkkaRules.Of(path) is { } rule)
            return rule.Read(text) is { } read ? given with { Text = read } : Wrong(given, path, $"must be {rule.Expected}, not {Shown(text)}");
        var isNumber = text.Length > 0 && (char.IsAsciiDigit(text[0]) || text[0] is '-' or '.');
        if (AkkaRules.Flag(known) is not null)
        {
            return AkkaRules.Flag(text) is { } flag ? given with { Text = flag }
                : isNumber ? given : Wrong(given, path, $"must be on or off, not {Shown(text)}");
        }
        if (known.Length == 0 || !char.IsAsciiDigit(known[0])) return given;
        if (_noNumber.Contains(text.ToLowerInvariant())) return given;
        if (char.IsAsciiLetter(known[^1]))
        {
            // 1m is a minute or a mebibyte.
            var (isTime, isSize) = (Quantity.TryReadTime(known, out _, out _), Quantity.TryReadSize(known, out _, out _));
            string? wrong = null;
            if (isTime && Quantity.TryReadTime(text, out _, out wrong)) return given;
            // It reads whole numbers only.
            if (isSize && Quantity.TryReadSize(text, out var bytes, out wrong))
                return text.Contains('.') ? given with { Text = $"{(long)bytes}b" } : given;
            if (isTime || isSize)
                return Wrong(given, path, $"must be a {(isTime ? "time" : "size")}, not {Shown(text)}{(wrong is null ? "" : $": {wrong}")}");
        }
        return isNumber || !known.All(c => char.IsAsciiDigit(c) || c == '.')
            ? given : Wrong(given, path, $"must be a number, not {Shown(text)}");
    }

    TextSetting? Wrong(Setting item, List<string> path, string what) => Wrong(item, $"{string.Join('.', path)} {what}.");

    TextSetting? Wrong(Setting item, string sentence)
    {
        _problems.Add($"{item.Location}: {sentence}");
        return null;
    }

    static string Shown(string text) => text.Length == 0 ? "empty" : text;
}
