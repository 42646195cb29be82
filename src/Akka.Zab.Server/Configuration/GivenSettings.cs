using System.Text.RegularExpressions;
using Akka.Configuration;
using Akka.Zab.Server.Configuration.Hocon;

namespace Akka.Zab.Server.Configuration;

/// <summary>
/// What a server was given: its file, and the options of the command line over it. Each setting knows where it was set.
/// </summary>
/// <param name="Settings">The settings.</param>
/// <param name="Problems">What no server would take, each with its place; it is not among the settings.</param>
/// <param name="Notes">What is to be told but keeps no server from starting.</param>
internal sealed partial record GivenSettings(
    SectionSetting Settings, IReadOnlyList<string> Problems, IReadOnlyList<string> Notes)
{
    /// <summary>Reads everything.</summary>
    /// <exception cref="RefusedException">Something cannot be read, or nothing of it concerns Akka.Zab.</exception>
    public static GivenSettings Read(ServerOptions options) => Read(() => SettingsFile.Read(options.ConfigFile), options);

    /// <summary>Reads everything, with a file that is read already.</summary>
    public static GivenSettings Read(Func<SettingsFile> readFile, ServerOptions options)
    {
        try
        {
            var file = readFile();
            var given = Resolve(file, options);
            // The command line may name another server than the file myid does.
            return file.ForServer is { } reread && given.ServerId() is { } id ? Resolve(reread(id), options) : given;
        }
        catch (HoconException e)
        {
            throw new RefusedException(e.Message);
        }
    }

    /// <summary>The settings for Akka.NET.</summary>
    public Config ToConfig() => Settings.ToConfig();

    /// <summary>A sentence that names a setting, with the place where that is set.</summary>
    public string WithLocation(string sentence) => LocationOf(sentence) is { } location ? $"{location}: {sentence}" : sentence;

    /// <summary>The settings and sections that a sentence names, of those that were set.</summary>
    public IEnumerable<string> NamesIn(string sentence) => Names(sentence).Select(found => found.Name);

    static GivenSettings Resolve(SettingsFile file, ServerOptions options)
    {
        var resolver = new HoconResolver(KnownSettings.Find, Environment.GetEnvironmentVariable);
        resolver.Add(file.Members);
        var saysSomething = file.SaysSomething;
        foreach (var set in options.Sets)
        {
            var member = Set(set);
            saysSomething |= member.Path is ["akka", "zab", ..] or ["akka"];
            resolver.Add([member]);
        }
        if (!saysSomething) throw new RefusedException(file.WhyNothing());
        if (options.Data is { } data) resolver.Add([DataFolder(data)]);
        var settings = resolver.Resolve();
        var values = new AkkaValues(resolver.Referred);
        return new GivenSettings(values.Fit(settings), values.Problems, [.. file.Notes, .. values.Warnings]);
    }

    /// <summary>The effective server id; null if the settings are invalid, which planning the server reports.</summary>
    int? ServerId()
    {
        try
        {
            return ZabSettings.Read(ToConfig()).ServerId;
        }
        catch (ConfigurationException)
        {
            return null;
        }
    }

    Location? LocationOf(string sentence) => Names(sentence).Select(found => found.Location).FirstOrDefault();

    IEnumerable<(string Name, Location Location)> Names(string sentence)
    {
        foreach (Match match in Name().Matches(sentence))
        {
            var name = match.Groups["path"].Value;
            if (Settings.Find(name.Split('.')) is not { } found) continue;
            var isEntry = int.TryParse(match.Groups["entry"].Value, out var entry);
            yield return (name, found is ListSetting list && isEntry && entry <= list.Elements.Count
                ? list.Elements[entry - 1].Location : found.Location);
        }
    }

    // A list, an object or a quoted text is HOCON as it stands; everything else is one value, whatever is in it.
    static MemberSyntax Set(string set)
    {
        var equals = set.IndexOf('=');
        var (name, value) = (set[..equals].Trim(), set[(equals + 1)..].Trim());
        // The value may be a secret.
        var location = new Location($"--set {name}", 0, 0);
        return new MemberSyntax(
            HoconParser.ParsePath(name, location),
            value is ['[' or '{' or '"', ..]
                ? HoconParser.ParseValue(value, location.Source)
                : new ValueSyntax(location, [new TextPiece(location, value, IsQuoted: true)]),
            IsAppended: false, location);
    }

    static MemberSyntax DataFolder(string folder)
    {
        var location = new Location("--data", 0, 0);
        if (string.IsNullOrWhiteSpace(folder)) throw new RefusedException("--data needs the name of a folder.");
        return new MemberSyntax(
            ["akka", "zab", "data-dir"], new ValueSyntax(location, [new TextPiece(location, Path.GetFullPath(folder), IsQuoted: true)]),
            IsAppended: false, location);
    }

    [GeneratedRegex(@"(?:[Ee]ntry (?<entry>\d+) of )?(?<path>akka(?:\.[\w-]+)+)")]
    private static partial Regex Name();
}
