using System.Globalization;
using Akka.Zab.Client;
using Akka.Zab.Server.Configuration.Hocon;

namespace Akka.Zab.Server.Configuration;

/// <summary>What a value of Akka.NET's has to be.</summary>
/// <param name="Expected">The same for people.</param>
/// <param name="Read">The value as Akka.NET knows it; null if it is none.</param>
internal sealed record AkkaRule(string Expected, Func<string, string?> Read)
{
    public static AkkaRule Where(string expected, Func<string, bool> isRight) => new(expected, text => isRight(text) ? text : null);
}

/// <summary>The settings of Akka.NET that decide where a server is reached and what it tells, whose defaults do not say enough.</summary>
internal static class AkkaRules
{
    const string Tcp = "akka.remote.dot-netty.tcp";

    static readonly AkkaRule _level = AkkaRule.Where(
        "DEBUG, INFO, WARNING, ERROR or OFF", text => text.ToUpperInvariant() is "DEBUG" or "INFO" or "WARNING" or "ERROR" or "OFF");

    static readonly AkkaRule _port = AkkaRule.Where(
        "a port from 0 to 65535", text => ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out _));

    static readonly AkkaRule _host = AkkaRule.Where(
        "the name or the address of a host, without a port", text => text.Length == 0 || SettingsReader.IsHost(text));

    static readonly Dictionary<string, AkkaRule> _all = new()
    {
        ["akka.loglevel"] = _level,
        ["akka.stdout-loglevel"] = _level,
        ["akka.actor.provider"] = AkkaRule.Where(
            "local, remote, cluster, or the name of a type", text => text is "local" or "remote" or "cluster" || text.Contains('.')),
        [$"{Tcp}.port"] = _port,
        [$"{Tcp}.public-port"] = _port,
        [$"{Tcp}.hostname"] = _host,
        [$"{Tcp}.public-hostname"] = _host,
        [$"{Tcp}.enable-ssl"] = new AkkaRule("on or off", Flag),
    };

    /// <summary>The rule for a setting; null if its default says what it is.</summary>
    public static AkkaRule? Of(IReadOnlyList<string> path) => _all.GetValueOrDefault(string.Join('.', path));

    /// <summary>The first of the seed nodes that is no address; null if all are.</summary>
    public static TextSetting? WrongSeedNode(Setting nodes) =>
        (nodes is ListSetting list ? list.Elements : [nodes]).OfType<TextSetting>()
            .FirstOrDefault(node => !SettingsReader.IsAddress(node.Text, out _));

    /// <summary>A flag as Akka.NET reads it; null if the text is none.</summary>
    public static string? Flag(string text) => text.ToLowerInvariant() switch
    {
        "on" or "yes" => "on",
        "off" or "no" => "off",
        "true" => "true",
        "false" => "false",
        _ => null,
    };
}
