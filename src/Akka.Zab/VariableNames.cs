using System.Text.RegularExpressions;

namespace Akka.Zab;

/// <summary>Recognizes a variable that was not expanded, which makes a secret that anyone can guess.</summary>
internal static partial class VariableNames
{
    /// <summary>What to do about it, as a sentence without its full stop.</summary>
    public const string Advice = "In a file, write ${NAME} outside quotation marks; in --set, write \"\"${NAME}";

    /// <summary>True for the forms of HOCON, shells, Kubernetes and cmd.exe.</summary>
    public static bool IsIn(string text) => Variable().IsMatch(text);

    // Generated passwords can begin with $ or %, so a name without brackets must be all of the text, in capitals.
    [GeneratedRegex(
        @"\$\{\??[A-Za-z_][\w.:?-]{2,}\}|\$\([A-Z_][A-Z\d_]{2,}\)|^(\$(env:)?|%)[A-Z][A-Z\d]*(_[A-Z\d]+)+%?$")]
    private static partial Regex Variable();
}
