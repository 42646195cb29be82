namespace Akka.Zab.Client;

/// <summary>Keeps quoted text from forging a log entry or controlling a terminal.</summary>
internal static class ControlCharacters
{
    /// <summary>Replaces each control character and line separator; a null replacement removes them.</summary>
    public static string Replace(IEnumerable<char> text, char? replacement) =>
        string.Concat(text.Select(c => char.IsControl(c) || c is '\u2028' or '\u2029' ? replacement : c));
}
