using Akka.Persistence.Sql.Journal.Types;
using Microsoft.Win32.SafeHandles;

namespace Akka.Zab.Journal;

/// <summary>Appends commits to a <see cref="TailFile"/>.</summary>
internal sealed class TailWriter : IDisposable
{
    private readonly FileStream _file;
    private readonly SafeFileHandle _handle;
    private readonly long _id;

    /// <summary>Durably creates a file. One of that name may exist if it has no records.</summary>
    public TailWriter(string path, long id, int expectedBytes)
    {
        _file = OwnerOnly.Open(path, FileMode.OpenOrCreate);
        _handle = _file.SafeFileHandle;
        _id = id;
        try
        {
            _file.Write(TailFile.Header(id));
            TryExtend(expectedBytes);
            DurableFiles.Sync(_file);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>The end of the last commit.</summary>
    public long Length { get; private set; } = TailFile.HeaderBytes;

    /// <summary>
    /// Ends the file of an earlier process with its last whole commit. That commit is written again, because after a
    /// failed sync it may be only in the cache, where a second sync would leave it.
    /// </summary>
    public static void Seal(string path, (long Start, long End) lastCommit)
    {
        using var file = new FileStream(
            path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
        var buffer = new byte[64 << 10];
        for (var at = lastCommit.Start; at < lastCommit.End; at += buffer.Length)
        {
            var block = buffer.AsSpan(0, (int)Math.Min(buffer.Length, lastCommit.End - at));
            file.Position = at;
            file.ReadExactly(block);
            file.Position = at;
            file.Write(block);
        }

        file.SetLength(lastCommit.End);
        DurableFiles.SyncContent(file);
    }

    /// <summary>Writes and syncs a commit. After a failure, the next one goes to the same place.</summary>
    public void Append(IReadOnlyList<JournalRow> rows)
    {
        var pieces = TailFile.Encode(rows, _id);
        RandomAccess.Write(_handle, pieces, Length);
        if (OperatingSystem.IsLinux())
            DurableFiles.SyncData(_handle, _file.Name);
        else
            DurableFiles.SyncContent(_handle, _file.Name);
        Length += pieces.Sum(static piece => (long)piece.Length);
    }

    public void Dispose() => _file.Dispose();

    /// <summary>A write within the file's length and its last block needs no commit of the file system.</summary>
    private void TryExtend(int length)
    {
        try
        {
            _file.SetLength(length);
        }
        catch (Exception e) when (e is IOException or ArgumentOutOfRangeException)
        {
            // The disk is nearly full and has no sparse files, or the process has a limit. The file grows instead.
        }
    }
}
