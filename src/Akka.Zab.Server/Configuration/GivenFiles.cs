using System.Text.RegularExpressions;
using Akka.Configuration;
using Akka.Zab.Server.Configuration.Hocon;

namespace Akka.Zab.Server.Configuration;

/// <summary>The settings that name files and folders.</summary>
internal static partial class GivenFiles
{
    /// <summary>Files that nobody reads before the server has started.</summary>
    public static readonly string[] Unread =
        ["akka.remote.dot-netty.tcp.ssl.certificate.path", "akka.zab.client-port.tls.authorities", "akka.zab.client-port.tls.revoked"];

    const string Principal = "akka.zab.sasl.kerberos.principal";

    // The server makes these itself.
    static readonly string[] _made = ["akka.zab.data-dir", "akka.zab.log.file"];

    static readonly string[] _all =
        [.. _made, .. Unread, "akka.zab.sasl.users-file", "akka.zab.sasl.kerberos.keytab"];

    /// <summary>Whether a setting names a file that another machine may have, and this one does not.</summary>
    public static bool IsMissing(SectionSetting settings, string name) =>
        // Without its key, a principal cannot be verified.
        name == Principal || (!_made.Contains(name) && _all.Contains(name) && Text(settings, name) is { Length: > 0 } file && !File.Exists(file));

    /// <summary>The settings whose files lie elsewhere as soon as the working folder is another, without the data folder.</summary>
    public static IEnumerable<string> Relative(SectionSetting settings) =>
        _all[1..].Where(name => Text(settings, name) is { Length: > 0 } file && !Path.IsPathRooted(file));

    /// <summary>
    /// Refuses names that would be those of another folder than the one that is meant: a shell would have made something
    /// else of them, or a blank or a line end is in them.
    /// </summary>
    /// <exception cref="ConfigurationException">There is one.</exception>
    public static void RefuseLikelyMistakes(SectionSetting settings)
    {
        foreach (var name in _all)
            if (Text(settings, name) is { Length: > 0 } path && Why(path) is { } why)
                throw new ConfigurationException($"{name} must be a file or a folder, not \"{path.ReplaceLineEndings("\\n")}\": {why}.");
    }

    static string? Why(string path) => path switch
    {
        _ when path.AsSpan().Trim().Length < path.Length => "it begins or ends with white space",
        _ when path.Any(char.IsControl) => "it has a control character; within quotation marks write \\\\ for a backslash",
        ['~', ..] => "only a shell replaces ~ by the home folder; write ${HOME}",
        _ when Variable().Match(path) is { Success: true } match =>
            $"{match.Value} is not replaced; write a variable as ${{NAME}}, outside of quotation marks",
        ['<', .., '>'] => "it is a placeholder; write the real name in its place",
        _ when path.StartsWith("file:", StringComparison.OrdinalIgnoreCase) => "leave out \"file:\"",
        _ when !OperatingSystem.IsWindows() && Windows().IsMatch(path) => "it is a path of Windows, and this machine has another system",
        _ => null,
    };

    static string? Text(SectionSetting settings, string name) => (settings.Find(name.Split('.')) as TextSetting)?.Text;

    [GeneratedRegex(@"\$\w+|\$\(.*|%\w+%")]
    private static partial Regex Variable();

    [GeneratedRegex(@"^([A-Za-z]:[\\/]|\\\\)")]
    private static partial Regex Windows();
}
