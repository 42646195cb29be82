using System.Text;

namespace Akka.Zab.Client;

/// <summary>Keeps quoted text from forging a log entry or controlling a terminal.</summary>
internal static class ControlCharacters
{
    /// <summary>Replaces each control character and line separator; a null replacement removes them.</summary>
    public static string Replace(IEnumerable<char> text, char? replacement)
    {
        var clean = new StringBuilder();
        foreach (var c in text)
        {
            if (!char.IsControl(c) && c is not ('\u2028' or '\u2029')) clean.Append(c);
            else if (replacement is { } other) clean.Append(other);
        }
        return clean.ToString();
    }
}
