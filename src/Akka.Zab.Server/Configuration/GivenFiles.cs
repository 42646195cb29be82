using System.Text.RegularExpressions;
using Akka.Configuration;
using Akka.Zab.Client;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Server.Configuration.Hocon;

namespace Akka.Zab.Server.Configuration;

/// <summary>The settings that name files and folders.</summary>
internal static partial class GivenFiles
{
    /// <summary>Files that are not read until the server has started.</summary>
    public static readonly string[] Unread =
    [
        .. from section in TlsStores.Sections
           from key in (string[])["certificate.path", "authorities", "revoked"]
           select $"{section}.{key}",
    ];

    public const string DataDir = "akka.zab.data-dir";
    private const string Principal = "akka.zab.sasl.kerberos.principal";

    // The server creates these itself.
    private static readonly string[] _created = [DataDir, "akka.zab.log.file", "akka.zab.backup.folder"];

    private static readonly string[] _all =
        [.. _created, .. Unread, "akka.zab.sasl.users-file", "akka.zab.sasl.kerberos.keytab"];

    /// <summary>True if a setting names a file that is missing here but may exist on the target machine.</summary>
    public static bool IsMissing(SectionSetting settings, string name) =>
        // A principal cannot be verified without its keytab.
        name == Principal
        || (!_created.Contains(name) && _all.Contains(name) && Text(settings, name) is { Length: > 0 } file
            && !Exists(name, file));

    /// <summary>Returns the settings with relative paths, except for the data folder.</summary>
    public static IEnumerable<string> Relative(SectionSetting settings) =>
        _all[1..].Where(name => Text(settings, name) is { Length: > 0 } file && !Path.IsPathFullyQualified(file));

    /// <summary>Rejects paths that are probably mistakes, such as unexpanded shell syntax or stray white space.</summary>
    /// <exception cref="ConfigurationException">A path is rejected.</exception>
    public static void RefuseLikelyMistakes(SectionSetting settings)
    {
        foreach (var name in _all)
            if (Text(settings, name) is { Length: > 0 } path && Why(path) is { } why)
                throw SettingProblem.Error(
                    name, $"must be a file or a folder, not \"{path.ReplaceLineEndings("\\n")}\": {why}");
    }

    /// <summary>The transport also finds its certificate in a folder.</summary>
    private static bool Exists(string name, string path) =>
        name == $"{TlsSettings.Path}.certificate.path" ? Path.Exists(path) : File.Exists(path);

    private static string? Why(string path) => path switch
    {
        _ when path.AsSpan().Trim().Length < path.Length => "it begins or ends with white space",
        _ when path.Any(char.IsControl) => "it has a control character; inside quotation marks, write \\\\ for a backslash",
        ['~', ..] => "only a shell expands ~; write ${HOME}",
        _ when Variable().Match(path) is { Success: true } match =>
            $"{match.Value} is not expanded; write a variable as ${{NAME}}, outside of quotation marks",
        ['<', .., '>'] => "it is a placeholder; replace it with the real path",
        _ when path.StartsWith("file:", StringComparison.OrdinalIgnoreCase) => "leave out \"file:\"",
        _ when !OperatingSystem.IsWindows() && Windows().IsMatch(path) => "it is a Windows path, and this machine does not run Windows",
        _ => null,
    };

    /// <summary>Returns a setting's text; null if it is not set.</summary>
    public static string? Text(SectionSetting settings, string name) => (settings.Find(name.Split('.')) as TextSetting)?.Text;

    [GeneratedRegex(@"\$\w+|\$\(.*|%\w+%")]
    private static partial Regex Variable();

    [GeneratedRegex(@"^([A-Za-z]:[\\/]|\\\\)")]
    private static partial Regex Windows();
}
