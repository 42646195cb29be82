using System.Text;

namespace Akka.Zab.Tree;

/// <summary>
/// The format of <see cref="TxnBatch.Authors"/>, version 1: the version byte; the number of distinct authors; for each its
/// address, the number of its identities, and those; then runs that cover the batch, each a number of consecutive
/// transactions and their author's position in the table, from 1. Position 0 means that there is no author.
/// </summary>
internal static class AuthorCodec
{
    /// <summary>The longest encoded author. Identities that do not fit are replaced by <see cref="Ellipsis"/>.</summary>
    public const int MaxAuthorBytes = 1024;

    /// <summary>The longest address or identity in UTF-8. A longer one is cut, and ends in <see cref="Ellipsis"/>.</summary>
    public const int MaxNameBytes = 256;

    public const string Ellipsis = "...";

    private const byte Version = 1;

    // Room for the lengths and counts, the ellipsis and the superuser's identity.
    private const int ReservedBytes = 16;

    /// <summary>Encodes the author of each transaction of a batch. Returns null if none is known.</summary>
    public static byte[]? Encode(IEnumerable<TxnAuthor?> authors)
    {
        var table = new AuthorTable();
        var entries = new Dictionary<TxnAuthor, AuthorTable.Entry>();
        foreach (var author in authors)
        {
            if (author is not null && !entries.ContainsKey(author))
                entries.Add(author, new AuthorTable.Entry(EncodeOne(author)));
            table.Add(author is null ? null : entries[author]);
        }

        return table.Finish();
    }

    /// <summary>Returns the author of each transaction; null where it is unknown, or where the ensemble itself acted.</summary>
    /// <exception cref="InvalidDataException">The authors are malformed, or belong to a batch of another length.</exception>
    public static TxnAuthor?[] Decode(TxnBatch batch)
    {
        var authors = new TxnAuthor?[batch.Count];
        if (batch.Authors is { } bytes)
            Read(bytes, authors.Length, authors);
        return authors;
    }

    /// <summary>True if <see cref="Decode"/> accepts these authors for so many transactions. Allocates nothing then.</summary>
    public static bool IsValid(ReadOnlySpan<byte> authors, int count)
    {
        try
        {
            Read(authors, count, null);
            return true;
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }

    /// <summary>Encodes one row of the table, in at most <see cref="MaxAuthorBytes"/>.</summary>
    public static byte[] EncodeOne(TxnAuthor author)
    {
        var writer = new ByteWriter(64);
        writer.String(author.Address is null ? null : Shorten(author.Address));
        var room = MaxAuthorBytes - ReservedBytes - writer.Length;
        var names = new List<string>();
        foreach (var identity in author.Identities)
        {
            var name = Shorten(identity);
            if ((room -= Encoding.UTF8.GetByteCount(name) + 2) < 0)
                break;
            names.Add(name);
        }

        // A client must not be able to hide that it is the superuser behind many other names.
        if (room < 0)
        {
            names.Add(Ellipsis);
            if (author.Identities.Contains(Identities.Super) && !names.Contains(Identities.Super))
                names.Add(Identities.Super);
        }

        writer.Count(names.Count);
        foreach (var name in names)
            writer.String(name);
        return writer.ToArray();
    }

    /// <summary>Writes what precedes the rows of a table of so many authors.</summary>
    public static void WriteHeader(ByteWriter writer, int authors)
    {
        writer.Byte(Version);
        writer.Count(authors);
    }

    private static string Shorten(string name)
    {
        if (Encoding.UTF8.GetByteCount(name) <= MaxNameBytes)
            return name;
        Span<byte> start = stackalloc byte[MaxNameBytes - Ellipsis.Length];
        System.Text.Unicode.Utf8.FromUtf16(name, start, out var whole, out _);
        return string.Concat(name.AsSpan(0, whole), Ellipsis);
    }

    // Only validates if there is no array to fill.
    private static void Read(ReadOnlySpan<byte> bytes, int count, TxnAuthor?[]? authors)
    {
        var reader = new ByteReader(bytes, "list of authors");
        if (reader.Byte() is var version && version != Version)
            throw reader.Fault($"its format is version {version}, but this program supports {Version}");
        var rows = reader.Count();
        if (rows > count)
            throw reader.Fault($"it has {rows} authors for {count} transactions");
        var table = authors is null ? null : new TxnAuthor?[rows + 1];
        for (var row = 1; row <= rows; row++)
        {
            var start = reader;
            SkipAuthor(ref reader);
            if (table is not null)
                table[row] = ReadAuthor(ref start);
        }

        for (var done = 0; done < count;)
        {
            var (length, row) = (reader.UCount(), reader.UCount());
            if (length == 0 || length > (ulong)(count - done) || row > (ulong)rows)
                throw reader.Fault($"a run of {length} transactions by author {row} does not fit");
            if (table is not null)
                Array.Fill(authors!, table[row], done, (int)length);
            done += (int)length;
        }

        reader.ExpectEnd();
    }

    private static void SkipAuthor(ref ByteReader reader)
    {
        var start = reader.Position;
        reader.Bytes(out _);
        for (var identities = reader.Count(); identities > 0; identities--)
        {
            if (!reader.Bytes(out _))
                throw reader.Fault("an identity is missing");
        }

        if (reader.Position - start > MaxAuthorBytes)
            throw reader.Fault($"an author is longer than {MaxAuthorBytes} bytes");
    }

    private static TxnAuthor ReadAuthor(ref ByteReader reader)
    {
        var address = reader.String();
        var identities = new string[reader.Count()];
        for (var i = 0; i < identities.Length; i++)
            identities[i] = reader.StringNotNull();
        return new TxnAuthor(address, identities);
    }
}
