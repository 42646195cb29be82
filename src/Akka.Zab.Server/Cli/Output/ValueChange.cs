using System.Text;
using System.Text.Unicode;
using Akka.Zab.Pages.Znodes;

namespace Akka.Zab.Server.Cli.Output;

/// <summary>Shows two values of a znode on one line, so that their differences are visible.</summary>
internal static class ValueChange
{
    private const int MaxPlaces = 16;

    /// <summary>The characters that are shown around a place, of one place, and of all places in a value.</summary>
    private const int Context = 20, MaxLength = 400, MaxTotal = 1200;

    public static string Describe(byte[]? from, byte[]? to)
    {
        if (from is [_, ..] && to is [_, ..] && Utf8.IsValid(from) && Utf8.IsValid(to) && !from.SequenceEqual(to))
        {
            var whole = TextDifference.Between(from, to);
            if (Math.Max(Length(from, ..whole.Old.End), Length(to, ..whole.New.End)) > TerminalText.PreviewLength)
                return DescribeWithoutEndings(from, to, whole) ?? Describe(from, to, whole, (from.Length, to.Length));
        }
        return $"{TerminalText.Preview(from)} -> {TerminalText.Preview(to)}";
    }

    /// <summary>Compares texts whose changed line endings could crowd out other changes; null for all others.</summary>
    private static string? DescribeWithoutEndings(byte[] from, byte[] to, TextDifference whole)
    {
        if (Fits(from, to, whole) || !(from.Contains((byte)'\r') || to.Contains((byte)'\r'))) return null;
        var (oldText, newText) = (Encoding.UTF8.GetString(from), Encoding.UTF8.GetString(to));
        var (before, after) = (LineEndings.Describe(oldText), LineEndings.Describe(newText));
        if (before == after && before != LineEndings.Mixed) return null;

        var (old, now) = (Normalize(oldText), Normalize(newText));
        return old.SequenceEqual(now)
            ? $"only the line endings differ ({before} -> {after})"
            : Describe(old, now, TextDifference.Between(old, now), (from.Length, to.Length))
                + $", apart from the line endings ({before} -> {after})";

        static byte[] Normalize(string text) => Encoding.UTF8.GetBytes(LineEndings.Normalize(text));
    }

    private static string Describe(byte[] from, byte[] to, TextDifference whole, (int Old, int New) storedBytes)
    {
        var (places, isComplete) = Fits(from, to, whole) ? ([whole], true) : whole.Split(from, to);
        var shown = places[..Math.Min(places.Count, MaxPlaces)];
        var rest = places.Count > MaxPlaces
            ? $", and {(isComplete ? "" : "at least ")}{Display.Count(places.Count - MaxPlaces, "more change")}"
            : "";
        return $"{Excerpts(from, shown.ConvertAll(static place => place.Old), storedBytes.Old)} -> "
            + $"{Excerpts(to, shown.ConvertAll(static place => place.New), storedBytes.New)}{rest}";
    }

    private static bool Fits(byte[] from, byte[] to, TextDifference place) =>
        Math.Max(Length(from, place.Old), Length(to, place.New)) <= MaxLength;

    /// <summary>Quotes each place with its context; of a long one, both ends.</summary>
    private static string Excerpts(byte[] text, List<Range> places, int storedBytes)
    {
        var half = Math.Min(MaxLength, MaxTotal / places.Count) / 2;
        var start = Move(text, places[0].Start.Value, -Context);
        var (shown, end) = (start > 0 ? "..." : "", start);
        foreach (var place in places)
        {
            var next = Move(text, place.Start.Value, -Context);
            if (next > end) Skip(end, next, "...");
            var (head, tail) = (Move(text, place.Start.Value, half), Move(text, place.End.Value, -half));
            if (head < tail) Skip(head, tail, $"...({Display.Count(Length(text, head..tail), "more character")})...");
            end = Move(text, place.End.Value, Context);
        }
        var size = end - start < text.Length ? $" ({storedBytes} bytes)" : "";
        Skip(end, text.Length, end < text.Length ? "..." : "");
        return shown + size;

        void Skip(int from, int to, string mark)
        {
            shown += TerminalText.Quote(Encoding.UTF8.GetString(text.AsSpan(start..from))) + mark;
            start = to;
        }
    }

    /// <summary>Moves a byte offset by a number of characters, at most to either end of the text.</summary>
    private static int Move(byte[] text, int at, int characters)
    {
        for (var step = Math.Sign(characters); characters != 0 && at + step >= 0 && at + step <= text.Length;)
        {
            at += step;
            if (!TextDifference.IsContinuation(text, at)) characters -= step;
        }
        return at;
    }

    private static int Length(byte[] text, Range range) => Enumerable
        .Range(range.Start.Value, text.AsSpan(range).Length).Count(at => !TextDifference.IsContinuation(text, at));
}
