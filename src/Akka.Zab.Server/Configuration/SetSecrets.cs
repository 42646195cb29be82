using System.Text.RegularExpressions;
using Akka.Zab.Server.Configuration.Hocon;

namespace Akka.Zab.Server.Configuration;

/// <summary>Warns of the secrets whose text is on the command line, in a <c>--set</c>.</summary>
internal static partial class SetSecrets
{
    /// <summary>Returns a warning for each secret that has a variable's name instead of its value.</summary>
    public static IEnumerable<string> TakenLiterally(SectionSetting settings, IReadOnlyList<string> sets) =>
        from secret in Find(settings, sets)
        where Variable().IsMatch(secret.Text)
        select $"--set takes the variable in {secret.Name} as text, so its name is the secret. To read it, write "
            + "\"\"${NAME}, with the quotation marks." + (secret.Name.EndsWith("secret", StringComparison.Ordinal)
                ? " That changes the secret: see \"Change the secret\" in the manual."
                : "");

    /// <summary>Returns a warning for each secret that a systemd unit would show.</summary>
    /// <param name="settings">The settings, with the sets applied.</param>
    /// <param name="sets">The values of <c>--set</c>.</param>
    /// <param name="variables">The file from which the unit reads its environment variables.</param>
    public static IEnumerable<string> InUnit(SectionSetting settings, IReadOnlyList<string> sets, string variables) =>
        from name in Find(settings, sets).Select(static secret => secret.Name).Distinct()
        select $"Every account can read {name} in the unit, and in the list of processes. Define a variable in "
            + $"{variables}, and give --set the value \"\"${{NAME}}, with the quotation marks.";

    private static IEnumerable<(string Name, string Text)> Find(SectionSetting settings, IReadOnlyList<string> sets)
    {
        var values = sets.Select(static set => set[(set.IndexOf('=') + 1)..]).ToList();
        // A secret from a variable has the location of its --set too, but not its text.
        return
            from setting in Texts(settings, "")
            where setting.Value.Location.Source.StartsWith("--set", StringComparison.Ordinal)
            let secret = SecretIn(setting.Name.Split('.')[^1], setting.Value.Text)
            where secret is not ("" or "none")
                && values.Any(value => value.Contains(secret) || value.Contains(HoconWriter.Quote(secret)[1..^1]))
            select (setting.Name, secret);
    }

    private static string SecretIn(string key, string text) =>
        key is "secret" or "accepted-secret" or "password" or "authorities-password" or "hash" or "super-digest"
            or "users" or "auth"
            ? text
            : Password().Match(text).Groups["password"].Value;

    private static IEnumerable<(string Name, TextSetting Value)> Texts(Setting setting, string name) => setting switch
    {
        SectionSetting section => section.Items.SelectMany(it => Texts(it.Value, $"{name}.{it.Key}".TrimStart('.'))),
        ListSetting list => list.Elements.SelectMany(element => Texts(element, name)),
        _ => [(name, (TextSetting)setting)],
    };

    [GeneratedRegex(@"\$\{\??[\w.-]+\}")]
    private static partial Regex Variable();

    [GeneratedRegex(@"(password|pwd|psw)\s*=\s*(?<password>[^;]+)", RegexOptions.IgnoreCase)]
    private static partial Regex Password();
}
