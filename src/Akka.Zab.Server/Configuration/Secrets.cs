using System.Data.Common;
using Akka.Zab.Server.Configuration.Hocon;

namespace Akka.Zab.Server.Configuration;

/// <summary>Redacts secrets in settings.</summary>
internal static class Secrets
{
    const string Hidden = "(set, not shown)";

    static readonly string[] _names = ["password", "secret", "hash", "digest", "cookie", "token", "credentials"];

    /// <summary>Returns a setting's value with secrets redacted.</summary>
    public static string Shown(string name, Setting value) => value switch
    {
        _ when name == "auth" || (IsNamedIn(name) && name != "require-secret") => Hidden,
        // HTTP users are USER:HASH. SASL users are sections, whose keys are redacted one by one.
        TextSetting when name == "users" => Hidden,
        TextSetting text when name == "connection-string" => Shown(text.Text),
        ListSetting list => $"[{string.Join(", ", list.Elements.Select(element => Shown(name, element)))}]",
        SectionSetting section => $"{{ {string.Join(", ", section.Items.Select(item => $"{item.Key} = {Shown(item.Key, item.Value)}"))} }}",
        _ => HoconWriter.Write(value),
    };

    /// <summary>Returns a connection string without its password.</summary>
    public static string Shown(string connectionString)
    {
        try
        {
            var parts = new DbConnectionStringBuilder { ConnectionString = connectionString };
            // The rest of an unquoted password with a semicolon becomes part of the next key.
            foreach (var key in parts.Keys.Cast<string>().ToArray())
                if (key is "pwd" or "psw" || key.Contains(';') || IsNamedIn(key)) parts.Remove(key);
            return parts.ConnectionString;
        }
        catch (ArgumentException)
        {
            return Hidden;
        }
    }

    /// <summary>True if the text contains the name of a secret.</summary>
    public static bool IsNamedIn(string text) => _names.Any(secret => text.Contains(secret, StringComparison.OrdinalIgnoreCase));
}
