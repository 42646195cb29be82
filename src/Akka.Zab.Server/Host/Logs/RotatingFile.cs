namespace Akka.Zab.Server.Host.Logs;

/// <summary>
/// A log file that never becomes longer than it may: it is renamed before that, and a new one is begun. The latest of the
/// earlier ones ends in .1, the one before in .2. What is written at once stays together.
/// </summary>
/// <param name="path">The file.</param>
/// <param name="maxBytes">The longest that it becomes, unless a single entry is longer.</param>
/// <param name="keep">How many earlier ones are kept.</param>
internal sealed class RotatingFile(string path, long maxBytes, int keep) : Stream
{
    FileStream _file = Open(path);

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override void Write(byte[] buffer, int offset, int count)
    {
        // A pipe or a terminal has no length.
        if (_file.CanSeek && _file.Length > 0 && _file.Length + count > maxBytes) Turn();
        _file.Write(buffer, offset, count);
    }

    public override void Flush() => _file.Flush();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing) _file.Dispose();
        base.Dispose(disposing);
    }

    void Turn()
    {
        try
        {
            for (var number = keep - 1; number > 0; number--)
                if (File.Exists($"{path}.{number}")) File.Move($"{path}.{number}", $"{path}.{number + 1}", overwrite: true);
            if (keep > 0) File.Move(path, $"{path}.1", overwrite: true);
            else File.Delete(path);
            var next = Open(path);
            _file.Dispose();
            _file = next;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Whoever may not rename it goes on with it as it is.
        }
    }

    static FileStream Open(string path) => new(
        path, FileMode.Append, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
}
