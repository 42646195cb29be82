using System.Text.RegularExpressions;
using Akka.Configuration;
using Akka.Configuration.Hocon;

namespace Akka.Zab.Testing;

/// <summary>Finds how two configurations differ, apart from times that are only longer or shorter.</summary>
internal static class SettingsComparison
{
    /// <summary>Returns the HOCON keys that differ, and the member's mechanisms that are off as a result.</summary>
    public static IEnumerable<string> Differences(Config shipped, Config actual)
    {
        var defaults = Values(shipped.WithFallback(KnownSettings.ToConfig()).GetValue("akka"), "akka").ToDictionary();
        return Values(actual.GetValue("akka"), "akka")
            .Where(setting => !IsSameOrScaled(defaults.GetValueOrDefault(setting.Key), setting.Value))
            .Select(setting => setting.Key)
            .Concat(Mechanisms(shipped).Except(Mechanisms(actual)));
    }

    private static bool IsSameOrScaled(string? shipped, string actual) =>
        shipped == actual || (IsTime(actual) && (shipped is "auto" or "on" || IsTime(shipped ?? "")));

    // A time of zero often means off.
    private static bool IsTime(string value) => Regex.IsMatch(value, @"^[1-9]\d* ?(ms|s|m|h|d)$");

    /// <summary>Returns every setting below a key.</summary>
    public static IEnumerable<(string Key, string Value)> Values(HoconValue value, string key) => value.IsObject()
        ? value.GetObject().Items.SelectMany(item => Values(item.Value, $"{key}.{item.Key}"))
        : [(key, value.GetString() ?? string.Join(',', value.GetArray()))];

    /// <summary>Names the parsed settings that are on, because one key can switch off another's mechanism.</summary>
    private static IEnumerable<string> Mechanisms(Config config)
    {
        var settings = ZabSettings.Read(config);
        return
            from part in (object[])[settings, settings.Peer, settings.Peer.Rules, settings.Sessions, settings.History]
            from property in part.GetType().GetProperties()
            where property.GetValue(part) is not (null or false)
            select $"{part.GetType().Name}.{property.Name}";
    }
}
