namespace Akka.Zab.Tree;

/// <summary>
/// Collects the authors of one batch after another, in the format of <see cref="AuthorCodec"/>. It allocates only the array
/// of each batch. Not thread-safe.
/// </summary>
internal sealed class AuthorTable
{
    // The header and the open run, at their longest.
    private const int FixedBytes = 16;

    private readonly List<Entry> rows = [];
    private readonly ByteWriter runs = new(256);
    private readonly ByteWriter output = new(256);
    private int rowBytes;
    private int runLength;
    private int runRow;

    /// <summary>An upper bound on the length of what <see cref="Finish"/> would return.</summary>
    public int Length => rows.Count == 0 ? 0 : FixedBytes + rowBytes + runs.Length;

    /// <summary>Adds the author of the next transaction; null for none.</summary>
    public void Add(Entry? author)
    {
        if (author is { Row: 0 })
        {
            rows.Add(author);
            author.Row = rows.Count;
            rowBytes += author.Bytes.Length;
        }

        var row = author?.Row ?? 0;
        if (row != runRow)
            EndRun();
        runRow = row;
        runLength++;
    }

    /// <summary>Ends the batch, and returns its authors; null if no transaction has one.</summary>
    public byte[]? Finish()
    {
        EndRun();
        output.Clear();
        AuthorCodec.WriteHeader(output, rows.Count);
        foreach (var author in rows)
        {
            author.Bytes.CopyTo(output.Take(author.Bytes.Length));
            author.Row = 0;
        }

        runs.Written.CopyTo(output.Take(runs.Length));
        var bytes = rows.Count == 0 ? null : output.ToArray();
        rows.Clear();
        runs.Clear();
        rowBytes = 0;
        return bytes;
    }

    private void EndRun()
    {
        if (runLength == 0)
            return;
        runs.Count(runLength);
        runs.Count(runRow);
        runLength = 0;
    }

    /// <summary>An encoded author, which one table can reuse in many batches.</summary>
    /// <param name="bytes">The result of <see cref="AuthorCodec.EncodeOne"/>.</param>
    internal sealed class Entry(byte[] bytes)
    {
        public byte[] Bytes => bytes;

        /// <summary>The position in the current batch's table, from 1; 0 if it is not in it.</summary>
        public int Row { get; set; }
    }
}
