using System.Buffers.Binary;

namespace Akka.Zab.Testing;

/// <summary>How a file is damaged.</summary>
public enum DamageKind
{
    BitFlip,
    Truncation,
    Deletion,
}

/// <summary>Damages one file in the data folder of a stopped server, as a failing disk or a careless operator does.</summary>
public static class FileDamage
{
    private const int PageSize = 4096, DatabaseHeader = 100, LogHeader = 32, FrameHeader = 24;

    /// <summary>Damages a file that <paramref name="random"/> chooses.</summary>
    /// <returns>What was done; null if the folder has no file for this kind of damage.</returns>
    public static string? Apply(string folder, DamageKind kind, Random random)
    {
        if (!Directory.Exists(folder)) return null;
        var files = new DirectoryInfo(folder).GetFiles()
            .Where(file => kind == DamageKind.Deletion || file.Length > 0)
            .OrderBy(file => file.Name, StringComparer.Ordinal)
            .SelectMany(file => Enumerable.Repeat(file, Weight(file)))
            .ToArray();
        if (files.Length == 0) return null;
        var chosen = files[random.Next(files.Length)];
        if (kind == DamageKind.Deletion)
        {
            chosen.Delete();
            return $"{chosen.Name} is deleted";
        }

        var bytes = File.ReadAllBytes(chosen.FullName);
        var layout = chosen.Name.EndsWith("-wal", StringComparison.Ordinal)
            ? LogLayout(bytes)
            : IsTail(chosen) ? TailLayout(bytes)
            : new Layout(0, PageSizeOf(bytes), bytes.Length);
        using var stream = chosen.Open(FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        if (kind == DamageKind.Truncation)
        {
            stream.SetLength(ShorterLength(bytes.Length, layout, random));
            return $"{chosen.Name} is truncated from {bytes.Length} to {stream.Length} bytes";
        }

        var (offset, bit) = (FlipOffset(bytes, layout, random), random.Next(8));
        stream.Position = offset;
        stream.WriteByte((byte)(bytes[offset] ^ (1 << bit)));
        return $"bit {bit} of byte {offset} of {chosen.Name} ({bytes.Length} bytes) is flipped";
    }

    /// <summary>The page size of a SQLite database; the default size for any other file.</summary>
    public static int PageSizeOf(ReadOnlySpan<byte> file) => file.Length > DatabaseHeader && file.StartsWith("SQLite"u8)
        ? Math.Max(PageSize, (int)BinaryPrimitives.ReadUInt16BigEndian(file[16..]))
        : PageSize;

    /// <summary>Every file can be chosen, but the journal most often: acknowledged writes depend on it.</summary>
    private static int Weight(FileInfo file) => file.Name switch
    {
        _ when IsTail(file) => 8,
        "journal.db-wal" => 6,
        "journal.db" => 4,
        _ => file.Length < PageSize || file.Name.EndsWith("-shm", StringComparison.Ordinal) ? 1 : 2,
    };

    private static int FlipOffset(byte[] bytes, Layout layout, Random random) => Math.Min(bytes.Length - 1, random.Next(6) switch
    {
        0 => random.Next(bytes.Length),
        1 => random.Next(layout.Start > 0 ? layout.Start : Math.Min(DatabaseHeader, bytes.Length)),
        // The header of a frame or of a page, and the first cell pointers.
        2 => layout.AnyBlock(random) + random.Next(2 * FrameHeader),
        // The last write, which is the hardest to tell from a torn one.
        3 => NonZero(bytes, Math.Max(0, layout.End - layout.Block), layout.End, random),
        _ => NonZero(bytes, 0, layout.End, random),
    });

    private static int ShorterLength(int length, Layout layout, Random random) => Math.Clamp(random.Next(6) switch
    {
        0 => 0,
        1 => layout.AnyBlock(random),
        2 => layout.End - layout.Block,
        3 => layout.End - 1 - random.Next(Math.Min(layout.Block, layout.End)),
        4 => random.Next(layout.End),
        _ => random.Next(length),
    }, 0, length - 1);

    /// <summary>Picks a byte that is probably in use: SQLite fills free space with zeros.</summary>
    private static int NonZero(byte[] bytes, int from, int to, Random random)
    {
        var offset = random.Next(from, to);
        for (var attempt = 0; attempt < 1000 && bytes[offset] == 0; attempt++) offset = random.Next(from, to);
        return offset;
    }

    private static bool IsTail(FileInfo file) => file.Name.StartsWith("journal.db-rows-", StringComparison.Ordinal);

    /// <summary>A file of the journal's tail has a header of 16 bytes, records of at least 48, and then zeros.</summary>
    private static Layout TailLayout(byte[] file) => new(16, 48, Math.Max(16, file.AsSpan().LastIndexOfAnyExcept((byte)0) + 1));

    /// <summary>A write-ahead log is reused after a checkpoint: only the frames with the salt of its header are in use.</summary>
    private static Layout LogLayout(byte[] log)
    {
        var page = log.Length < LogHeader ? 0 : BinaryPrimitives.ReadInt32BigEndian(log.AsSpan(8));
        if (page is < 512 or > 65536) return new Layout(0, PageSize, log.Length);
        var (frame, end) = (FrameHeader + page, LogHeader);
        while (end + frame <= log.Length && log.AsSpan(end + 8, 8).SequenceEqual(log.AsSpan(16, 8))) end += frame;
        return new Layout(LogHeader, frame, end);
    }

    /// <summary>The pages or frames in use: <paramref name="Block"/> bytes each, from Start to End.</summary>
    private readonly record struct Layout(int Start, int Block, int End)
    {
        public int AnyBlock(Random random) => Start + (Block * random.Next((End - Start) / Block));
    }
}
