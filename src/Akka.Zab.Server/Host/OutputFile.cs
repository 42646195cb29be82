using System.Runtime.InteropServices;
using System.Text;
using System.Text.RegularExpressions;
using Akka.Zab.Archive;
using Akka.Zab.Client.Subtrees;
using Akka.Zab.Hosting;
using Akka.Zab.Tree;

namespace Akka.Zab.Server.Host;

/// <summary>Refuses a file that a command would write, unless it is new, empty, or of the command's own kind.</summary>
internal static partial class OutputFile
{
    private const int HeadBytes = 1024;

    private static readonly string[] _dataFiles =
        [DataFolder.LockFile, DataFolder.MarkName, DataFolder.JournalName, DataFolder.SnapshotsName];

    /// <exception cref="RefusedException">A backup would destroy another kind of file.</exception>
    public static void VerifyBackup(string path) => Verify(path, "a backup", IsBackup);

    /// <exception cref="RefusedException">An export would destroy another kind of file.</exception>
    public static void VerifyExport(string path) => Verify(path, "an export", IsExport);

    /// <exception cref="RefusedException">The file does not begin with the header.</exception>
    public static void VerifyHeader(string path, string kind, string header) =>
        Verify(path, kind, head => Text(head).StartsWith(header, StringComparison.Ordinal));

    /// <summary>Accepts any other text, because a log has no header, and a false refusal would stop a server.</summary>
    /// <exception cref="RefusedException">The path is a folder, or logging would destroy another file.</exception>
    public static void VerifyLog(string path, string settingsFile)
    {
        if (Directory.Exists(path) || Path.EndsInDirectorySeparator(path))
            throw new RefusedException($"{path} is a folder, not a log. Name a file in it.");
        // NLog uses the name as the pattern of the rotated files that it deletes.
        if (Path.GetFileName(path).ContainsAny('*', '?'))
            throw new RefusedException($"The name of the log {path} has a wildcard. Choose one without * and ?.");
        if (FileIdentity.Of(path) is { } file && file == FileIdentity.Of(settingsFile))
            throw new RefusedException($"{path} is the settings file, not a log. Choose another file.");
        // A truncation or a power failure leaves zeros in a log, but no other of these control characters.
        Verify(path, "a log", mayBeUnreadable: true, isOwnKind: static head =>
            !head.AsSpan().ContainsAnyInRange<byte>(1, 6) && !IsExport(head) && !KeysOrSettings().IsMatch(Text(head)));
    }

    /// <summary>Returns what a path or its link leads to; null for a regular file, or if there is nothing.</summary>
    public static string? SpecialKind(string path)
    {
        const int S_IFMT = 0xF000, S_IFIFO = 0x1000, S_IFREG = 0x8000, S_IFSOCK = 0xC000;
        var status = new int[64];
        if (OperatingSystem.IsWindows() || Stat(Encoding.UTF8.GetBytes(path + '\0'), status) != 0) return null;
        return (status[1] & S_IFMT) switch { S_IFREG => null, S_IFIFO => "pipe", S_IFSOCK => "socket", _ => "device" };
    }

    private static void Verify(string path, string kind, Func<byte[], bool> isOwnKind, bool mayBeUnreadable = false)
    {
        var file = new FileInfo(RealPath.Of(path));
        if (IsServers(file))
            throw new RefusedException($"{path} belongs to a server's data, and is not written. Choose another file.");
        // A pipe or a device has no length, and opening it could block.
        if (file is not { Exists: true, Length: > 0 }) return;
        if (ReadHead(file) is not { } head)
        {
            if (mayBeUnreadable) return;
            throw new RefusedException($"{path} cannot be read, so it may not be {kind}. Choose another file.");
        }
        if (isOwnKind(head)) return;
        throw new RefusedException(
            $"{path} {(IsBackup(head) ? "is a backup," : "exists, and is")} not {kind}. Choose another path.");
    }

    /// <summary>These files are in use even while they are empty, or of the right kind.</summary>
    private static bool IsServers(FileInfo file) =>
        (_dataFiles.Contains(file.Name) && File.Exists(Path.Combine(file.DirectoryName!, DataFolder.MarkName)))
        || (file.Name is [_, .., '-', _, _, _] && file.Name[^3..] is "wal" or "shm" && File.Exists(file.FullName[..^4]))
        || ArchiveFile.BasesIn([file.FullName]).Length > 0;

    private static byte[]? ReadHead(FileInfo file)
    {
        try
        {
            using var stream = file.Open(FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            var head = new byte[HeadBytes];
            return head[..stream.ReadAtLeast(head, head.Length, throwOnEndOfStream: false)];
        }
        catch (UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static bool IsBackup(byte[] head) => head.AsSpan().StartsWith(SnapshotFile.Magic);

    private static bool IsExport(byte[] head) => ExportStart().IsMatch(Text(head));

    // PowerShell redirects an export into UTF-16, with a byte-order mark.
    private static string Text(byte[] head)
    {
        using var reader = new StreamReader(new MemoryStream(head), Encoding.UTF8);
        return reader.ReadToEnd();
    }

    // .NET exposes no file type. Unlike libc's stat, its own wrapper has the mode as the second field on every system.
    [DllImport("libSystem.Native", EntryPoint = "SystemNative_Stat")]
    private static extern int Stat(byte[] path, [Out] int[] status);

    [GeneratedRegex($$"""^\s*\{[^{\[]*"format"\s*:\s*"{{ExportFormat.Name}}"\s*[,}]""")]
    private static partial Regex ExportStart();

    [GeneratedRegex(@"^(-----BEGIN |akka[\w.-]*\s*[{=]|dataDir\s*=)", RegexOptions.Multiline)]
    private static partial Regex KeysOrSettings();
}
