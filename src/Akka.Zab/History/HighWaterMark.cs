using System.Buffers.Binary;
using System.Text;
using Akka.Zab.Tree;
using Microsoft.Win32.SafeHandles;

namespace Akka.Zab.History;

/// <summary>The content of a <see cref="HighWaterMark"/>.</summary>
/// <param name="Row">The last journal row that was acknowledged, or an earlier one.</param>
/// <param name="Repair">The warning about damaged files that were moved aside, until the server has logged it; else null.</param>
internal sealed record MarkValue(long Row, string? Repair = null);

/// <summary>The part of a <see cref="HighWaterMark"/> that a running server uses.</summary>
internal interface IHighWaterMark : IDisposable
{
    /// <summary>The content at the time the mark was opened.</summary>
    MarkValue Initial { get; }

    /// <summary>Records that a row is durable. Called by one thread at a time; does not wait for the disk.</summary>
    void Advance(long row);

    /// <summary>Replaces the content, also by a lower row, and waits for the disk.</summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    void Reset(MarkValue value);
}

/// <summary>
/// The number of the last acknowledged journal row, in a file outside the database. A database that has lost its tail looks
/// consistent, so only a record elsewhere can show the loss.
/// </summary>
/// <remarks>
/// The mark is written after the row is durable and before it is acknowledged, without an fsync. It is therefore never ahead
/// of an intact journal, exact after a crash of the process, and about a second behind after a power failure.
/// </remarks>
internal sealed class HighWaterMark : IHighWaterMark
{
    // CRC-32C of the rest, server id, row; little-endian. The text of a repair follows in UTF-8.
    private const int HeaderBytes = 16;
    private const int MaxBytes = 64 << 10;

    private static readonly TimeSpan FlushDelay = TimeSpan.FromSeconds(1);

    private readonly FileStream file;
    private readonly SafeFileHandle handle;
    private readonly int server;
    private readonly ManualResetEventSlim closed = new(initialState: false, spinCount: 0);
    private volatile bool isFlushPending, isFailing;

    /// <summary>Opens the mark, and creates it if it is missing or unreadable.</summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    public HighWaterMark(string path, int server)
    {
        this.server = server;
        var stored = Read(path, server);
        Initial = stored ?? new MarkValue(0);
        file = OwnerOnly.Open(path, FileMode.OpenOrCreate);
        handle = file.SafeFileHandle;
        try
        {
            // Allocating the block now keeps a full disk from failing later updates.
            if (stored is null)
                Reset(Initial);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    public MarkValue Initial { get; }

    /// <summary>Receives a warning when updates start to fail, on any thread.</summary>
    public Action<string>? Warn { get; set; }

    /// <summary>Reads a mark; null if it is missing (earlier releases wrote none), unreadable or another server's.</summary>
    public static MarkValue? Read(string path, int server)
    {
        if (new FileInfo(path) is not { Exists: true, Length: >= HeaderBytes and <= MaxBytes })
            return null;
        using var file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
        var bytes = new byte[Math.Min(RandomAccess.GetLength(file), MaxBytes)].AsSpan();
        if (RandomAccess.Read(file, bytes, 0) < HeaderBytes
            || BinaryPrimitives.ReadUInt32LittleEndian(bytes) != Checksum.Crc32C(bytes[4..])
            || BinaryPrimitives.ReadInt32LittleEndian(bytes[4..]) != server)
        {
            return null;
        }

        var repair = bytes.Length > HeaderBytes ? Encoding.UTF8.GetString(bytes[HeaderBytes..]) : null;
        return new MarkValue(BinaryPrimitives.ReadInt64LittleEndian(bytes[8..]), repair);
    }

    /// <summary>Describes the loss if a journal ends before the mark; null otherwise.</summary>
    public static string? Shortfall(long mark, long lastRow) => lastRow >= mark ? null
        : lastRow == 0 ? $"the journal is missing or empty, but this server had acknowledged {mark} rows"
        : $"the journal ends at row {lastRow}, but this server had acknowledged row {mark}";

    public void Advance(long row)
    {
        try
        {
            Write(stackalloc byte[HeaderBytes], row);
        }
        catch (IOException e)
        {
            // A copy-on-write file system may be full. The row is durable, and the next update catches up.
            Report(e);
            return;
        }

        if (isFlushPending)
            return;
        isFlushPending = true;
        // A thread of its own: an fsync on the pool would stall the member's actors.
        new Thread(FlushLater) { IsBackground = true, Name = "zab-mark-flush" }.UnsafeStart();
    }

    public void Reset(MarkValue value)
    {
        byte[] bytes = [.. new byte[HeaderBytes], .. Encoding.UTF8.GetBytes(value.Repair ?? "")];
        Write(bytes, value.Row);
        file.SetLength(bytes.Length);
        DurableFiles.SyncContent(file);
    }

    public void Dispose()
    {
        closed.Set();
        if (isFlushPending)
            Flush();
        file.Dispose();
    }

    private void Write(Span<byte> bytes, long row)
    {
        BinaryPrimitives.WriteInt32LittleEndian(bytes[4..], server);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[8..], row);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, Checksum.Crc32C(bytes[4..]));
        RandomAccess.Write(handle, bytes, 0);
    }

    private void FlushLater()
    {
        if (closed.Wait(FlushDelay))
            return;
        isFlushPending = false;
        Flush();
    }

    private void Flush()
    {
        try
        {
            DurableFiles.SyncContent(handle, file.Name);
            isFailing = false;
        }
        catch (IOException e)
        {
            // A mark that lags is still a valid lower bound, and the next update writes all of it again.
            Report(e);
        }
        catch (ObjectDisposedException)
        {
            // The server has stopped.
        }
    }

    private void Report(IOException failure)
    {
        if (!isFailing)
        {
            Warn?.Invoke(
                $"The high-water mark cannot be updated, so lost journal rows may go unnoticed. {failure.Message}");
        }

        isFailing = true;
    }
}
