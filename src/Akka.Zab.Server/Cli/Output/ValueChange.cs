using System.Text;
using System.Text.Unicode;

namespace Akka.Zab.Server.Cli.Output;

/// <summary>Shows two values of a znode on one line, so that their difference is visible.</summary>
internal static class ValueChange
{
    private const int Context = 20, MaxLength = 400;

    public static string Describe(byte[]? from, byte[]? to)
    {
        if (from is [_, ..] && to is [_, ..] && Utf8.IsValid(from) && Utf8.IsValid(to) && !from.SequenceEqual(to))
        {
            var (old, now) = (RunesOf(from), RunesOf(to));
            var (prefix, suffix) = (old.AsSpan().CommonPrefixLength(now), 0);
            while (prefix + suffix < Math.Min(old.Length, now.Length) && old[^(suffix + 1)] == now[^(suffix + 1)])
                suffix++;
            if (Math.Max(old.Length, now.Length) - suffix > TerminalText.PreviewLength)
                return $"{Excerpt(old, prefix, suffix, from.Length)} -> {Excerpt(now, prefix, suffix, to.Length)}";
        }
        return $"{TerminalText.Preview(from)} -> {TerminalText.Preview(to)}";
    }

    private static Rune[] RunesOf(byte[] data) => [.. Encoding.UTF8.GetString(data).EnumerateRunes()];

    /// <summary>Returns the text from its first difference to its last; of a long one, both ends.</summary>
    private static string Excerpt(Rune[] text, int prefix, int suffix, int bytes)
    {
        var part = text[Math.Max(0, prefix - Context)..^Math.Max(0, suffix - Context)];
        var shown = part.Length <= MaxLength
            ? Quote(part)
            : $"{Quote(part[..(MaxLength / 2)])}...{Quote(part[^(MaxLength / 2)..])}";
        var size = Math.Min(part.Length, MaxLength) < text.Length ? $" ({bytes} bytes)" : "";
        return $"{(prefix > Context ? "..." : "")}{shown}{(suffix > Context ? "..." : "")}{size}";
    }

    private static string Quote(Rune[] text) => TerminalText.Quote(string.Concat(text));
}
