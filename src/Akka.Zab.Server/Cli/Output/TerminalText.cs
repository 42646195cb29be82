using System.Globalization;
using System.Text;
using System.Text.Unicode;

namespace Akka.Zab.Server.Cli.Output;

/// <summary>Makes text that clients have chosen safe to print.</summary>
internal static class TerminalText
{
    const int PreviewLength = 60;

    /// <summary>Escapes the characters that a terminal would interpret or hide.</summary>
    public static string Escape(string text) =>
        text.Any(NeedsEscape) ? string.Concat(text.Select(static c => NeedsEscape(c) ? $"\\u{(int)c:x4}" : $"{c}")) : text;

    /// <summary>Escapes text, and puts it in quotation marks that it cannot close.</summary>
    public static string Quote(string text) =>
        $"\"{Escape(text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal))}\"";

    /// <summary>Returns one word for a POSIX shell, for a command that people will paste.</summary>
    public static string ShellWord(string text) => text.All(static c => char.IsAsciiLetterOrDigit(c) || c is '/' or '-' or '_' or '.' or ':' or ',')
        ? text
        : $"'{string.Concat(text.Select(static c => c == '\'' ? "'\\''" : NeedsEscape(c) ? $"'$'{Bytes(c)}''" : $"{c}"))}'";

    /// <summary>Returns the start of a znode's data if it is text, and otherwise its size.</summary>
    public static string Preview(byte[]? data)
    {
        if (data is null) return "null";
        if (!Utf8.IsValid(data)) return $"({data.Length} bytes)";
        var text = Encoding.UTF8.GetString(data, 0, Math.Min(data.Length, 4 * PreviewLength));
        return text.Length <= PreviewLength && data.Length < 4 * PreviewLength
            ? Quote(text)
            : $"{Quote(string.Concat(text.EnumerateRunes().Take(PreviewLength)))}... ({data.Length} bytes)";
    }

    // A shell reads byte escapes in every locale.
    static string Bytes(char c) => string.Concat(Encoding.UTF8.GetBytes([c]).Select(static part => $"\\x{part:x2}"));

    static bool NeedsEscape(char c) => char.GetUnicodeCategory(c)
        is UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator;
}
