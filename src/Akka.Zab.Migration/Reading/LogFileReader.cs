using System.Buffers.Binary;
using Akka.Zab.Tree;

namespace Akka.Zab.Migration;

/// <summary>Reads the records of one of ZooKeeper's logs, and tells a torn end from damage.</summary>
internal sealed class LogFileReader(NumberedFile log, ReadMonitor monitor) : IDisposable
{
    private const int FileHeaderBytes = 16;

    // A record is a checksum of 8 bytes, a length of 4, the payload and the end marker.
    private const int PrefixBytes = 12;
    private const byte EndMarker = 0x42;
    private const int ChunkBytes = 64 * 1024;
    private const int ProgressBytes = 1024 * 1024;

    // ZooKeeper's default limit for a request, with its margin for a record.
    private const int UsualRecordBytes = 1025 * 1024;

    private readonly FileStream file = log.Open();
    private byte[] buffer = new byte[ChunkBytes];
    private long fileLength;
    private long next;
    private long nextReport;
    private long lastZxid = log.Zxid - 1;

    /// <summary>The offset of the record that was read last; after the last one, that of the log's end.</summary>
    public long Offset { get; private set; }

    /// <summary>True if the log ends within a record, as after a crash.</summary>
    public bool IsTorn { get; private set; }

    /// <summary>Returns the next record; null at the end.</summary>
    /// <exception cref="ZooKeeperDataException">The log is damaged.</exception>
    public LogRecord? Read()
    {
        var start = next;
        try
        {
            return ReadNext();
        }
        catch (ZooKeeperDataException)
        {
            // A record that was unwritten when it was buffered looks damaged once later ones follow it. By then it is
            // complete, so a second read from the disk decides.
            file.Flush();
            (next, fileLength) = (start, file.Length);
            return ReadNext();
        }
    }

    private LogRecord? ReadNext()
    {
        if ((next == 0 && !TryReadHeader()) || !TryReadPayload(out var payload))
        {
            CheckEnd();
            return null;
        }

        try
        {
            var record = LogRecordParser.Parse(payload);
            lastZxid = record.Zxid;
            return record;
        }
        catch (InvalidDataException e)
        {
            throw Fault(e.Message);
        }
    }

    /// <summary>Skips the first records, up to the last one below a zxid, without verifying them. That one is read next.</summary>
    public void SkipToLastBelow(long zxid)
    {
        const int Least = PrefixBytes + LogRecordParser.HeaderBytes;
        if (!TryReadHeader())
            return;
        for (var at = next; ReadAt(at, Least) is { Length: Least } head;)
        {
            var length = PrefixOf(head).Length;
            if (length < LogRecordParser.HeaderBytes || LogRecordParser.ZxidOf(head[PrefixBytes..]) >= zxid)
                return;
            (next, lastZxid) = (at, LogRecordParser.ZxidOf(head[PrefixBytes..]) - 1);
            at += PrefixBytes + 1L + length;
        }
    }

    public ZooKeeperDataException Fault(string problem) => new(log.Path, Offset, problem);

    public void Dispose() => file.Dispose();

    private bool TryReadHeader()
    {
        fileLength = file.Length;
        // A crash can leave a new log without its header.
        var header = ReadAt(0, FileHeaderBytes);
        if (header.Length < FileHeaderBytes || !header.ContainsAnyExcept((byte)0))
            return false;
        if (BinaryPrimitives.ReadInt32BigEndian(header) != FileFormat.LogMagic
            || BinaryPrimitives.ReadInt32BigEndian(header[sizeof(int)..]) != FileFormat.Version)
            throw Fault("it is not a log of ZooKeeper 3.4 to 3.9");
        next = FileHeaderBytes;
        return true;
    }

    private bool TryReadPayload(out ReadOnlySpan<byte> payload)
    {
        payload = default;
        Offset = next;
        if (Offset >= nextReport)
        {
            monitor.Report(file);
            nextReport = Offset + ProgressBytes;
        }

        var (checksum, length) = PrefixOf(ReadAt(Offset, PrefixBytes));
        var start = Offset + PrefixBytes;
        if (length <= 0 || length >= Math.Min(fileLength - start, Array.MaxLength))
            return false;
        // A long record is verified before it is allocated, in case its length is damaged.
        if (length >= buffer.Length)
        {
            if (ReadAt(start + length, 1) is not [EndMarker])
                return false;
            ExpectChecksum(checksum, ChecksumAt(start, length));
            buffer = new byte[length + 1];
        }

        if (ReadAt(start, length + 1) is not [.. var bytes, EndMarker] || bytes.Length != length)
            return false;
        ExpectChecksum(checksum, Adler32.Of(bytes));
        payload = bytes;
        next = start + length + 1;
        return true;
    }

    private void ExpectChecksum(long stored, uint computed)
    {
        if (stored != computed)
            throw Fault("the record is damaged: its checksum is wrong");
    }

    /// <summary>A damaged length or end marker looks like the end of the log, but would lose acknowledged writes.</summary>
    private void CheckEnd()
    {
        // Logs are extended with zeros before they are written.
        var end = Offset;
        for (var at = Offset; at < fileLength; at += ChunkBytes)
        {
            if (ReadAt(at, ChunkBytes).LastIndexOfAnyExcept((byte)0) is >= 0 and var last)
                end = at + last + 1;
        }

        IsTorn = end > Offset;
        if (!MayBeInterruptedWrite(end - Offset))
            throw Fault($"the log is damaged: the {end - Offset} bytes from here are not a record, or part of one");
        var (start, checksum) = (Offset + PrefixBytes, PrefixOf(ReadAt(Offset, PrefixBytes)).Checksum);
        if (HasIntactRecord(Offset + 1, end)
            || (end - start > LogRecordParser.HeaderBytes && checksum == ChecksumAt(start, end - start - 1)))
            throw Fault("the record is damaged: its length or its end marker is wrong");
    }

    /// <summary>True if a crash can have left the given number of bytes after the last complete record.</summary>
    private bool MayBeInterruptedWrite(long bytes)
    {
        const int Least = PrefixBytes + LogRecordParser.HeaderBytes;
        // Less than the smallest record cannot hide a write.
        if (bytes <= Least)
            return true;
        var head = ReadAt(Offset, Least).ToArray().AsSpan();
        if (head.Length < Least)
            return true;
        var (checksum, length) = PrefixOf(head);
        // The last page of a write can reach the disk before its first one.
        if (checksum == 0 && length == 0)
            return bytes <= UsualRecordBytes && ReadAt(Offset + bytes - 1, 1) is [EndMarker];
        return checksum is >= 0 and <= uint.MaxValue && bytes - PrefixBytes <= length
            && (bytes <= UsualRecordBytes || Zxid.Follows(LogRecordParser.ZxidOf(head[PrefixBytes..]), lastZxid));
    }

    private bool HasIntactRecord(long from, long end)
    {
        const int Least = PrefixBytes + LogRecordParser.HeaderBytes;
        for (; from + Least < end; from += ChunkBytes - Least)
        {
            var window = ReadAt(from, ChunkBytes).ToArray().AsSpan();
            for (var i = 0; i + Least < window.Length; i++)
            {
                var ((checksum, length), start) = (PrefixOf(window[i..]), from + i + PrefixBytes);
                if (checksum is > 0 and <= uint.MaxValue && length >= LogRecordParser.HeaderBytes && length < end - start
                    && LogRecordParser.ZxidOf(window[(i + PrefixBytes)..]) > lastZxid
                    && ReadAt(start + length, 1) is [EndMarker] && checksum == ChecksumAt(start, length))
                    return true;
            }
        }

        return false;
    }

    private uint ChecksumAt(long start, long length)
    {
        var checksum = default(Adler32);
        for (var done = 0L; done < length; done += ChunkBytes)
            checksum.Append(ReadAt(start + done, (int)Math.Min(ChunkBytes, length - done)));
        return checksum.Value;
    }

    /// <summary>Returns bytes that are valid until the next call; fewer at the end of the file.</summary>
    private ReadOnlySpan<byte> ReadAt(long offset, int count)
    {
        if (file.Position != offset)
            file.Position = offset;
        return buffer.AsSpan(0, file.ReadAtLeast(buffer.AsSpan(0, count), count, throwOnEndOfStream: false));
    }

    private static (long Checksum, int Length) PrefixOf(ReadOnlySpan<byte> bytes) => bytes.Length < PrefixBytes
        ? default
        : (BinaryPrimitives.ReadInt64BigEndian(bytes), BinaryPrimitives.ReadInt32BigEndian(bytes[sizeof(long)..]));
}
