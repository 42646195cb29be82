using System.Buffers.Binary;
using System.Globalization;
using Akka.Persistence.Sql.Journal.Types;
using Akka.Zab.Tree;

namespace Akka.Zab.Journal;

/// <summary>The format and the reader of a file of the journal's tail, which is named after its first row.</summary>
/// <remarks>
/// A file has <c>ZabRows</c>, the version byte 1, the tail's id (8 bytes), records, and possibly zeros. A record has:
/// <list type="number">
/// <item>
/// A header: the CRC-32C of the tail's id and the rest of the header (4), the CRC-32C of the next two parts (4), their
/// lengths (4 each), the row's number (8), the first row of its commit (8), and 1 if it ends the commit (1).
/// </item>
/// <item>The row's time (8), serializer (4), manifest and tags, as <see cref="ByteWriter"/> writes them.</item>
/// <item>The row's message.</item>
/// </list>
/// Clients do not know the id, so no znode's data can pass for a record.
/// </remarks>
internal sealed class TailFile : IDisposable
{
    public const int HeaderBytes = 16;

    private const int RecordHeaderBytes = 33, BufferBytes = 64 << 10;
    private const string Infix = "-rows-";

    private readonly FileStream _stream;
    private readonly long _id, _length;
    private readonly string _writer;
    private bool _hasReadError;

    /// <param name="database">The path of the SQLite file.</param>
    /// <param name="firstRow">The file's first row.</param>
    /// <param name="id">The tail's id; null to accept the one in the file's header.</param>
    public TailFile(string database, long firstRow, long? id)
    {
        _stream = new FileStream(
            PathOf(database, firstRow), FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete,
            BufferBytes);
        _length = _stream.Length;
        Span<byte> header = stackalloc byte[HeaderBytes];
        var isComplete = TryFill(header);
        _id = id ?? Int64(header[8..]);
        _writer = $"{_id:x32}";
        HasHeader = isComplete && header.SequenceEqual(Header(_id));
    }

    /// <summary>True if the file starts with the header of this tail.</summary>
    public bool HasHeader { get; }

    /// <summary>Where the next record is read.</summary>
    public long Position { get => _stream.Position; set => _stream.Position = value; }

    public static string SuffixOf(long firstRow) =>
        string.Create(CultureInfo.InvariantCulture, $"{Infix}{firstRow:D19}");

    public static string PathOf(string database, long firstRow) => RealPath.OfDatabase(database) + SuffixOf(firstRow);

    /// <summary>The first rows of the files beside a database, in ascending order.</summary>
    public static List<long> List(string database)
    {
        var prefix = new FileInfo(RealPath.OfDatabase(database) + Infix);
        return prefix.Directory is not { Exists: true } folder ? [] :
        [
            .. folder.EnumerateFiles().Select(static file => file.Name)
                .Where(name => name.Length == prefix.Name.Length + 19
                    && name.StartsWith(prefix.Name, StringComparison.Ordinal))
                .Select(static name => long.TryParse(name[^19..], NumberStyles.None, null, out var row) ? row : 0)
                .Where(static row => row > 0).Order(),
        ];
    }

    public static byte[] Header(long id)
    {
        byte[] header = [.. "ZabRows\u0001"u8, .. new byte[8]];
        BinaryPrimitives.WriteInt64LittleEndian(header.AsSpan(8), id);
        return header;
    }

    /// <summary>Returns the records of one commit, in pieces for a gathered write.</summary>
    public static ReadOnlyMemory<byte>[] Encode(IReadOnlyList<JournalRow> rows, long id)
    {
        var pieces = new ReadOnlyMemory<byte>[2 * rows.Count];
        var head = new ByteWriter(64);
        for (var i = 0; i < rows.Count; i++)
        {
            var row = rows[i];
            head.Clear();
            head.Take(12);
            head.Int32(row.Message.Length);
            head.Int64(row.SequenceNumber);
            head.Int64(rows[0].SequenceNumber);
            head.Byte(i == rows.Count - 1 ? (byte)1 : (byte)0);
            head.Int64(row.Timestamp);
            head.Int32(row.Identifier ?? 0);
            head.String(row.Manifest);
            head.String(row.Tags);
            head.PutUInt32(8, (uint)(head.Length - RecordHeaderBytes));
            head.PutUInt32(4, Checksum.Crc32C(head.Written[RecordHeaderBytes..], row.Message));
            head.PutUInt32(0, HeaderChecksum(head.Written, id));
            pieces[2 * i] = head.ToArray();
            pieces[(2 * i) + 1] = row.Message;
        }

        return pieces;
    }

    /// <summary>Reads the next record; false if it is invalid, or has another number.</summary>
    /// <param name="number">The expected row.</param>
    /// <param name="skips">True to read only the header, and return no row.</param>
    /// <param name="row">The row, without its persistence id.</param>
    /// <param name="endsCommit">True if the row is the last of its commit.</param>
    public bool TryRead(long number, bool skips, out JournalRow? row, out bool endsCommit)
    {
        row = null;
        endsCommit = false;
        if (ReadHeader(number) is not var (checksum, fieldBytes, messageBytes, isLast))
            return false;
        endsCommit = isLast;
        if (skips)
        {
            Position += fieldBytes + messageBytes;
            return true;
        }

        byte[] fields = new byte[fieldBytes], message = GC.AllocateUninitializedArray<byte>(messageBytes);
        if (!TryFill(fields) || !TryFill(message) || Checksum.Crc32C(fields, message) != checksum)
            return false;
        row = ToRow(number, fields, message);
        return true;
    }

    /// <summary>Reads the next record up to some bytes of its message, and skips the rest unverified.</summary>
    /// <returns>The manifest, and the message's first bytes, position and length.</returns>
    /// <exception cref="InvalidDataException">The record's header is invalid, or has another number.</exception>
    public (string Manifest, byte[] Start, long Position, int Length) ReadHead(long number, int maxBytes)
    {
        var (_, fieldBytes, messageBytes, _) = ReadHeader(number)
            ?? throw new InvalidDataException($"Row {number} in {_stream.Name} is damaged.");
        byte[] fields = new byte[fieldBytes], start = new byte[Math.Min(maxBytes, messageBytes)];
        var position = Position + fieldBytes;
        _stream.ReadExactly(fields);
        _stream.ReadExactly(start);
        Position = position + messageBytes;
        return (ToRow(number, fields, start).Manifest, start, position, messageBytes);
    }

    /// <summary>False if nothing was ever written after the file's header.</summary>
    public bool HasRecords() => AnyBlockFrom(HeaderBytes, static _ => true);

    /// <summary>True if a record after a position belongs to a commit that starts after a row.</summary>
    public bool HasCommitAfter(long position, long row) => AnyBlockFrom(position, block =>
    {
        for (; block.Length >= RecordHeaderBytes; block = block[1..])
        {
            if (Int64(block[24..]) - row is > 0 and < uint.MaxValue && IsRecordHeader(block))
                return true;
        }

        return false;
    });

    public void Dispose() => _stream.Dispose();

    private static uint UInt32(ReadOnlySpan<byte> bytes) => BinaryPrimitives.ReadUInt32LittleEndian(bytes);

    private static long Int64(ReadOnlySpan<byte> bytes) => BinaryPrimitives.ReadInt64LittleEndian(bytes);

    private static uint HeaderChecksum(ReadOnlySpan<byte> header, long id)
    {
        Span<byte> salt = stackalloc byte[8];
        BinaryPrimitives.WriteInt64LittleEndian(salt, id);
        return Checksum.Crc32C(salt, header[4..RecordHeaderBytes]);
    }

    private (uint Checksum, int FieldBytes, int MessageBytes, bool EndsCommit)? ReadHeader(long number)
    {
        Span<byte> header = stackalloc byte[RecordHeaderBytes];
        var isValid = TryFill(header) && IsRecordHeader(header) && Int64(header[16..]) == number;
        long fieldBytes = UInt32(header[8..]), messageBytes = UInt32(header[12..]);
        return isValid && fieldBytes + messageBytes <= Math.Min(_length - Position, Array.MaxLength)
            ? (UInt32(header[4..]), (int)fieldBytes, (int)messageBytes, header[32] != 0)
            : null;
    }

    private JournalRow ToRow(long number, byte[] fields, byte[] message)
    {
        var reader = new ByteReader(fields, "A record of the journal's tail");
        return new JournalRow
        {
            SequenceNumber = number,
            Timestamp = reader.Int64(),
            Identifier = reader.Int32(),
            Manifest = reader.String() ?? "",
            Tags = reader.String(),
            WriterUuid = _writer,
            Message = message,
        };
    }

    private bool IsRecordHeader(ReadOnlySpan<byte> bytes) => UInt32(bytes) == HeaderChecksum(bytes, _id);

    /// <summary>Tests overlapping blocks that are not all zeros. An unreadable sector may hide anything.</summary>
    private bool AnyBlockFrom(long position, Func<ReadOnlySpan<byte>, bool> matches)
    {
        var buffer = new byte[BufferBytes + RecordHeaderBytes];
        for (; position < _length && !_hasReadError; position += BufferBytes)
        {
            Position = position;
            var block = buffer.AsSpan(0, (int)Math.Min(buffer.Length, _length - position));
            if (TryFill(block) && block.ContainsAnyExcept((byte)0) && matches(block))
                return true;
        }

        return _hasReadError;
    }

    private bool TryFill(Span<byte> bytes)
    {
        try
        {
            return _stream.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false) == bytes.Length;
        }
        catch (IOException)
        {
            _hasReadError = true;
            return false;
        }
    }
}
