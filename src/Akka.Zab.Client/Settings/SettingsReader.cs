using System.Globalization;
using System.Net;
using Akka.Actor;
using Akka.Configuration;

namespace Akka.Zab.Client;

/// <summary>Reads single settings, each with its range. Whatever is wrong is one sentence that names the key.</summary>
/// <param name="config">The section.</param>
/// <param name="section">Its full path, for messages.</param>
internal sealed class SettingsReader(Config config, string section)
{
    /// <summary>A key that the reference does not have is a misspelling, and is refused.</summary>
    /// <param name="reference">The section of the reference.</param>
    /// <param name="open">Keys below which anything may stand.</param>
    public void RefuseUnknownKeys(Config reference, params ReadOnlySpan<string> open) =>
        RefuseUnknownKeys(config, reference, section, open);

    public bool Has(string key) => config.HasPath(key);

    /// <summary>Whether a setting is one certain word.</summary>
    public bool Is(string key, string word) => config.GetValue(key) is { } value && value.IsString() && value.GetString() == word;

    /// <summary>The section at a path; empty if there is none.</summary>
    /// <exception cref="ConfigurationException">Something else stands there.</exception>
    public static Config SectionOf(Config system, string path) =>
        !system.HasPath(path) ? ConfigurationFactory.Empty
        : system.GetValue(path).IsObject() ? system.GetConfig(path)
        : throw NotASection(path);

    /// <summary>A text. Any text may be a secret, so an error does not show a list or section in its place.</summary>
    public string Text(string key) =>
        Read(key, "a string", value => value.GetString()) is { } text ? text
        : throw (config.GetValue(key).IsString() ? Wrong(key, "a string") : WrongSecret(key, "a string"));

    public int Int(string key, int min, int max)
    {
        var value = Read(key, $"a whole number from {min} to {max}", v => v.GetInt());
        return value >= min && value <= max ? value : throw Wrong(key, $"a whole number from {min} to {max}");
    }

    public bool Flag(string key)
    {
        const string expected = "on or off";
        return Read(key, expected, value => value.GetString())?.ToLowerInvariant() switch
        {
            "on" or "true" or "yes" => true,
            "off" or "false" or "no" => false,
            _ => throw Wrong(key, expected),
        };
    }

    public long Bytes(string key, long min, long max)
    {
        var expected = $"a size from {Size(min)} to {Size(max)}";
        string? hint = null;
        return Read(key, expected, v => v.GetString()) is { } text && Quantity.TryReadSize(text, out var value, out hint)
            && value >= min && value <= max ? (long)value : throw Wrong(key, expected, hint ?? WithoutUnit(key, "bytes"));
    }

    /// <summary>A time in milliseconds.</summary>
    public int Milliseconds(string key, int min, int max) => Milliseconds(key, min, max, alternative: "");

    /// <summary>A time in milliseconds, or null for <c>off</c> and the other words that turn a flag off.</summary>
    public int? MillisecondsOrOff(string key, int min, int max, string words = "off") =>
        Is(key, "off") || Is(key, "false") || Is(key, "no") ? null : Milliseconds(key, min, max, $", or {words}");

    private int Milliseconds(string key, int min, int max, string alternative)
    {
        var expected = $"a time from {Time(min)} to {Time(max)}{alternative}";
        string? hint = null;
        return Read(key, expected, v => v.GetString()) is { } text && Quantity.TryReadTime(text, out var value, out hint)
            && value >= min && value <= max ? (int)value : throw Wrong(key, expected, hint ?? WithoutUnit(key, "milliseconds"));
    }

    /// <summary>A time in milliseconds, or null for <c>auto</c>.</summary>
    public int? MillisecondsOrAuto(string key, int min, int max) =>
        Is(key, "auto") ? null : Milliseconds(key, min, max);

    /// <summary>A time that may be too long for <see cref="Milliseconds(string, int, int)"/>.</summary>
    public TimeSpan Duration(string key, TimeSpan min, TimeSpan max) => Duration(key, min, max, alternative: "");

    /// <summary>A <see cref="Duration(string, TimeSpan, TimeSpan)"/>, or null for zero and for the words that turn a flag off.</summary>
    public TimeSpan? DurationOrOff(string key, TimeSpan min, TimeSpan max) =>
        IsOff(key, Quantity.TryReadTime) ? null : Duration(key, min, max, ", or off");

    /// <summary>A size in bytes, or null for zero and for the words that turn a flag off.</summary>
    public long? BytesOrOff(string key, long min, long max) => IsOff(key, Quantity.TryReadSize) ? null : Bytes(key, min, max);

    private delegate bool QuantityParser(string text, out double value, out string? hint);

    private bool IsOff(string key, QuantityParser parse) =>
        config.GetValue(key) is { } value && value.IsString() && value.GetString() is { } text
        && (text is "off" or "false" or "no" || (parse(text, out var number, out _) && number == 0));

    private TimeSpan Duration(string key, TimeSpan min, TimeSpan max, string alternative)
    {
        var expected = $"a time from {(long)min.TotalSeconds}s to {(long)max.TotalDays}d{alternative}";
        string? hint = null;
        return Read(key, expected, v => v.GetString()) is { } text && Quantity.TryReadTime(text, out var value, out hint)
            && value >= min.TotalMilliseconds && value <= max.TotalMilliseconds && WithoutUnit(key, "") is null
            ? TimeSpan.FromMilliseconds(value)
            : throw Wrong(key, expected, hint ?? (WithoutUnit(key, "") is null ? null : "add a unit, such as h or d"));
    }

    /// <summary>The name or the address of a host.</summary>
    public string Host(string key) =>
        Text(key) is var host && IsHost(host) ? host : throw Wrong(key, "the name or the address of a host, without a port");

    /// <summary>A list. A text where a list belongs is its one element, never a list without elements.</summary>
    public IList<string> Texts(string key)
    {
        const string expected = "a list of strings such as [one, two], or [] for none";
        var value = Read(key, expected, value => value);
        // The elements may be secrets, so no error shows them.
        if (!value.IsString())
        {
            return !value.IsObject() && value.GetStringList() is var texts && !texts.Contains(null!)
                ? texts : throw WrongSecret(key, expected);
        }
        // Several in one text would be none of them.
        return value.GetString() is { Length: > 0 } only && only.AsSpan().IndexOfAny(", ;") < 0
            ? [only] : throw WrongSecret(key, expected);
    }

    public Exception Wrong(string key, string expected, string? hint = null, params string[] others) =>
        Error(key, $"must be {expected}, not {Shown(key)}{(hint is null ? "" : $": {hint}")}", others);

    /// <summary>As <see cref="Wrong"/>, without showing the value.</summary>
    public Exception WrongSecret(string key, string expected) => Error(key, $"must be {expected}");

    /// <summary>As <see cref="SettingProblem.Error"/>, with keys that are relative to the section.</summary>
    public Exception Error(string key, string rest, params string[] others) =>
        SettingProblem.Error($"{section}.{key}", rest, [.. others.Select(other => $"{section}.{other}")]);

    /// <summary>Whether a text can be the name or the address of a host.</summary>
    public static bool IsHost(string text) => Uri.CheckHostName(text) switch
    {
        UriHostNameType.Unknown => false,
        // Also the colon and the comma of Chinese and Japanese keyboards.
        _ when text.AsSpan().Trim().Length < text.Length || text.AsSpan().IndexOfAny("：，；／") >= 0 => false,
        // 1270.0.1 is no name but an address with a dot too few.
        UriHostNameType.Dns => !text.Contains('.') || text.AsSpan().IndexOfAnyExcept("0123456789.") >= 0 || IPAddress.TryParse(text, out _),
        _ => true,
    };

    /// <summary>A host and a port, such as <c>server1:2181</c>.</summary>
    public static bool IsEndpoint(string text)
    {
        var colon = text.LastIndexOf(':');
        return colon > 0 && IsHost(text[..colon]) &&
               int.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port) &&
               port is > 0 and <= 65535;
    }

    /// <summary>A complete address of an actor system, such as <c>akka.tcp://zab@server1:4051</c>.</summary>
    public static bool IsAddress(string text, out Address address)
    {
        try
        {
            address = Address.Parse(text);
            return address is { Host: { Length: > 0 } host, Port: > 0 and <= 65535 } && address.System.Length > 0
                && IsHost(host) && address.Protocol.Split('.') is ["akka", .. var transport] && !transport.Contains("");
        }
        catch (Exception e) when (e is UriFormatException or FormatException or ArgumentException)
        {
            address = Address.AllSystems;
            return false;
        }
    }

    private T Read<T>(string key, string expected, Func<Configuration.Hocon.HoconValue, T> read)
    {
        if (!config.HasPath(key)) throw Error(key, $"is missing; it must be {expected}");
        try
        {
            return read(config.GetValue(key));
        }
        // What a value that cannot be read throws differs from type to type.
        catch (Exception)
        {
            throw Wrong(key, expected);
        }
    }

    private string? WithoutUnit(string key, string unit) =>
        config.GetString(key) is [.., >= '0' and <= '9'] text && text.All(char.IsAsciiDigit) && text != "0"
            ? $"without a unit it is in {unit}"
            : null;

    private string Shown(string key)
    {
        var value = config.GetValue(key);
        var text = value switch
        {
            null => "nothing",
            // Akka.NET reads the text "null" as null, also if it is quoted.
            _ when value.IsString() => value.GetString() ?? "null",
            // To Akka.NET a list without elements is none, and its text of it says that the value is unknown.
            _ when !value.IsObject() && !value.IsEmpty && value.GetArray().Count == 0 => "[]",
            _ => value.ToString(),
        };
        text = text.ReplaceLineEndings(" ").Trim();
        return text.Length == 0 ? "empty" : text.Length > 300 ? text[..300] + "..." : text;
    }

    private static void RefuseUnknownKeys(Config given, Config reference, string path, ReadOnlySpan<string> open)
    {
        foreach (var (key, value) in given.AsEnumerable())
        {
            var (name, isOpen) = ($"{path}.{key}", open.Contains(key));
            if (!isOpen && !reference.HasPath(key))
            {
                var meant = Suggestion.ForSetting(key, value.IsObject(), reference);
                var end = meant is null ? "." : $"; did you mean {path}.{meant}?";
                throw new SettingProblem($"{name} is not a setting of Akka.Zab{end}", name).ToException();
            }
            var isSection = isOpen || reference.GetValue(key).IsObject();
            if (isSection != value.IsObject())
                throw isSection ? NotASection(name) : SettingProblem.Error(name, "is a single value, not a section");
            if (isSection && !isOpen) RefuseUnknownKeys(given.GetConfig(key), reference.GetConfig(key), name, []);
        }
    }

    private static ConfigurationException NotASection(string key) =>
        SettingProblem.Error(key, "is a section and cannot be set to a value");

    private static string Size(long bytes) => bytes switch
    {
        >= 1L << 30 => $"{bytes >> 30}GiB",
        >= 1L << 20 => $"{bytes >> 20}MiB",
        _ => $"{bytes >> 10}KiB",
    };

    private static string Time(int ms) => ms % 1000 == 0 ? $"{ms / 1000}s" : $"{ms}ms";
}
