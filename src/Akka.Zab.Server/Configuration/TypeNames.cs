using System.Text.RegularExpressions;
using Akka.Zab.Server.Configuration.Hocon;

namespace Akka.Zab.Server.Configuration;

/// <summary>Checks settings that name .NET types, such as extensions and serializers.</summary>
internal static partial class TypeNames
{
    /// <summary>True if the text is an assembly-qualified type name.</summary>
    public static bool IsOne(string text) => Whole().IsMatch(text);

    /// <summary>Returns the type names in a setting that cannot be loaded.</summary>
    public static IEnumerable<TextSetting> Missing(Setting setting, IReadOnlyList<string> path) => (setting switch
    {
        TextSetting text => [text],
        ListSetting list => list.Elements.OfType<TextSetting>(),
        _ => [],
    }).Where(text => (IsOne(text.Text) || path is ["akka", "extensions"] or ["akka", "actor", "serializers", _]) && !Exists(text.Text));

    static bool Exists(string name)
    {
        try
        {
            return Type.GetType(name) is not null;
        }
        // The assembly cannot be loaded.
        catch (Exception e) when (e is IOException or ArgumentException or BadImageFormatException or TypeLoadException)
        {
            return false;
        }
    }

    [GeneratedRegex(@"^[A-Za-z_][\w+`]*(\.[\w+`]+)+\s*,\s*[A-Za-z_][\w.-]*(\s*,.*)?$")]
    private static partial Regex Whole();
}
