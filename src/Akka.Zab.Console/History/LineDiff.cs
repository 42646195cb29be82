using Akka.Zab.Client;
using Akka.Zab.Pages.Ensemble;
using Akka.Zab.Pages.Znodes;
using DiffPlex;
using DiffPlex.Chunkers;

namespace Akka.Zab.Pages.History;

/// <summary>The role of a line in a comparison.</summary>
public enum LineKind
{
    /// <summary>The line is in both versions.</summary>
    Same,

    /// <summary>The line is only in the earlier version.</summary>
    Removed,

    /// <summary>The line is only in the later version.</summary>
    Added,

    /// <summary>A remark of the console, such as the number of lines that are left out.</summary>
    Note,
}

/// <summary>A line of a comparison.</summary>
public readonly record struct DiffLine(LineKind Kind, string Text);

/// <summary>Compares two versions of a znode's data or ACL line by line.</summary>
internal static class LineDiff
{
    /// <summary>The maximum number of lines shown, to keep the page small.</summary>
    public const int MaxLines = 200;

    /// <summary>The maximum number of characters shown of a line.</summary>
    public const int MaxLineLength = 2000;

    /// <summary>The maximum number of lines compared of each version, because the time grows with its square.</summary>
    private const int MaxCompared = 1000;

    private const int Context = 3;

    /// <summary>Compares the data, the ACL or both, whichever differs. Null stands for a missing znode.</summary>
    public static IReadOnlyList<DiffLine> Of(PastZnode? before, PastZnode? after)
    {
        if (before is null && after is null)
            return [new DiffLine(LineKind.Note, "The znode did not exist then, and has been deleted again")];
        var (old, current) = (before?.Data ?? [], after?.Data ?? []);
        if (before is null || after is null || before.Acl.SequenceEqual(after.Acl)) return OfData(old, current);
        var acl = Of(Lines(before.Acl), Lines(after.Acl));
        // The lines leave out password hashes.
        if (acl.TrueForAll(static line => line.Kind is LineKind.Same or LineKind.Note))
            acl.Add(new DiffLine(LineKind.Note, "A password hash differs, or you may see it in only one of the two ACLs"));
        return old.AsSpan().SequenceEqual(current) ? acl : [.. OfData(old, current), new DiffLine(LineKind.Note, "Permissions"), .. acl];
    }

    /// <summary>Compares data in the most readable format that shows its difference.</summary>
    public static IReadOnlyList<DiffLine> OfData(byte[] old, byte[] current)
    {
        if (old.Length + current.Length == 0) return [new DiffLine(LineKind.Note, "No data")];
        var form = new[] { old, current }.Where(static data => data.Length > 0).Max(DataText.FormOf);
        var isCut = Math.Max(old.Length, current.Length) > DataText.MaxBytes;
        // JSON hides a change of indentation, and text a change of line ends; the next format shows it.
        while (form < DataForm.Hex && !isCut && Lines(old, form).SequenceEqual(Lines(current, form))
            && !old.AsSpan().SequenceEqual(current))
        {
            form++;
        }
        var lines = Of(Lines(old, form), Lines(current, form));
        if (isCut)
            lines.Add(new DiffLine(
                LineKind.Note,
                $"Only the first {Display.Bytes(DataText.MaxBytes)} are compared: "
                + $"{Display.Count(old.Length, "byte")} then, {Display.Number(current.Length)} now"));
        return lines;
    }

    private static string[] Lines(IReadOnlyList<Acl> acl) =>
        [.. acl.Select(AclText.Of).Select(static entry => $"{entry.Who}: {entry.What}".ReplaceLineEndings(" "))];

    private static string[] Lines(byte[] data, DataForm form) =>
        data.Length == 0 ? [] : [.. DataText.Lines(data, form).Select(static line => line.Text)];

    private static List<DiffLine> Of(string[] before, string[] after)
    {
        var all = Compare(before, after);
        var lines = new List<DiffLine>();
        for (var at = 0; at < all.Count;)
        {
            if (lines.Count >= MaxLines)
            {
                lines.Add(new DiffLine(LineKind.Note, $"{Display.Count(all.Count - at, "more line")} not shown"));
                break;
            }
            var run = 0;
            while (at + run < all.Count && all[at + run].Kind == LineKind.Same) run++;
            var (head, tail) = (at == 0 ? 0 : Context, at + run == all.Count ? 0 : Context);
            if (run > head + tail + 1)
            {
                lines.AddRange(all.GetRange(at, head));
                lines.Add(new DiffLine(LineKind.Note, $"{Display.Number(run - head - tail)} unchanged lines"));
                lines.AddRange(all.GetRange(at + run - tail, tail));
            }
            else
            {
                lines.AddRange(all.GetRange(at, Math.Max(1, run)));
            }
            at += Math.Max(1, run);
        }
        return [.. lines.Select(static line => line with { Text = Display.Shorten(line.Text, MaxLineLength) })];
    }

    private static List<DiffLine> Compare(string[] before, string[] after)
    {
        var head = before.AsSpan().CommonPrefixLength(after);
        var tail = 0;
        while (head + tail < Math.Min(before.Length, after.Length) && before[^(tail + 1)] == after[^(tail + 1)]) tail++;
        var (old, current) = (before[head..^tail], after[head..^tail]);
        var lines = new List<DiffLine>();
        void add(LineKind kind, string[] from, int start, int count) =>
            lines.AddRange(from.Skip(start).Take(count).Select(text => new DiffLine(kind, text)));

        add(LineKind.Same, before, 0, head);
        if (Math.Min(old.Length, current.Length) == 0 || Math.Max(old.Length, current.Length) > MaxCompared)
        {
            add(LineKind.Removed, old, 0, old.Length);
            add(LineKind.Added, current, 0, current.Length);
        }
        else
        {
            // Each line gets a prefix, because DiffPlex finds no line in an empty text.
            static string join(string[] text) => string.Join('\n', text.Select(static line => $" {line}"));
            var chunker = new CustomFunctionChunker(static text => text.Split('\n'));
            var next = 0;
            foreach (var block in
                Differ.Instance.CreateDiffs(
                    join(old), join(current), ignoreWhiteSpace: false, ignoreCase: false, chunker).DiffBlocks)
            {
                add(LineKind.Same, old, next, block.DeleteStartA - next);
                add(LineKind.Removed, old, block.DeleteStartA, block.DeleteCountA);
                add(LineKind.Added, current, block.InsertStartB, block.InsertCountB);
                next = block.DeleteStartA + block.DeleteCountA;
            }
            add(LineKind.Same, old, next, old.Length - next);
        }
        add(LineKind.Same, before, before.Length - tail, tail);
        return lines;
    }
}
