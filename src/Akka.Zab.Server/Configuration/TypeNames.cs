using System.Text.RegularExpressions;
using Akka.Zab.Server.Configuration.Hocon;

namespace Akka.Zab.Server.Configuration;

/// <summary>Settings that name types of .NET, such as extensions and serializers.</summary>
internal static partial class TypeNames
{
    /// <summary>Whether a text is the name of a type with its assembly.</summary>
    public static bool IsOne(string text) => Whole().IsMatch(text);

    /// <summary>The types that a setting names and that are not there.</summary>
    public static IEnumerable<TextSetting> Missing(Setting setting, IReadOnlyList<string> path) => (setting switch
    {
        TextSetting text => [text],
        ListSetting list => list.Elements.OfType<TextSetting>(),
        _ => [],
    }).Where(text => (IsOne(text.Text) || path is ["akka", "extensions"] or ["akka", "actor", "serializers", _]) && !IsThere(text.Text));

    static bool IsThere(string name)
    {
        try
        {
            return Type.GetType(name) is not null;
        }
        // Whatever keeps an assembly from being loaded.
        catch (Exception e) when (e is IOException or ArgumentException or BadImageFormatException or TypeLoadException)
        {
            return false;
        }
    }

    [GeneratedRegex(@"^[A-Za-z_][\w+`]*(\.[\w+`]+)+\s*,\s*[A-Za-z_][\w.-]*(\s*,.*)?$")]
    private static partial Regex Whole();
}
