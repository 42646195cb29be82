using NLog.Targets;

namespace Akka.Zab.Server.Host.Logs;

/// <summary>
/// Follows a log that another program, such as logrotate, replaces or truncates. NLog notices only a missing file. But
/// after a failed write it opens the file again, and repeats that write.
/// </summary>
internal sealed class ReopeningFileTarget : FileTarget
{
    protected override Stream CreateFileStream(string filePath, int bufferSize) => new CheckedFile(filePath);

    private sealed class CheckedFile(string path)
        : FileStream(path, FileMode.Append, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0)
    {
        private readonly FileIdentity? _opened = FileIdentity.Of(path);

        public override void Write(byte[] buffer, int offset, int count)
        {
            // The stream writes at its own position, which after a truncation would leave a hole.
            if (Length != Position || FileIdentity.Of(Name) != _opened)
                throw new IOException($"{Name} was replaced or truncated.");
            base.Write(buffer, offset, count);
        }
    }
}
