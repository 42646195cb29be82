using System.Runtime.InteropServices;
using System.Text;

namespace Akka.Zab;

/// <summary>What tells a file or folder from a copy of it.</summary>
/// <param name="Id">The same under every name, including links and bind mounts on Linux.</param>
/// <param name="Created">When it was created here, in UTC. On Linux, copying cannot preserve this time.</param>
internal sealed record FileIdentity(string Id, DateTime Created)
{
    private const int AT_FDCWD = -100;
    private const uint STATX_INO = 0x100, STATX_BTIME = 0x800;

    /// <summary>Returns null if the path does not exist or cannot be reached.</summary>
    public static FileIdentity? Of(string? path) => !Path.Exists(path)
        ? null
        : FromKernel(path) ?? new FileIdentity(Path.GetFullPath(path), FileTimes.Creation(path) ?? DateTime.UnixEpoch);

    /// <summary>Returns null unless Linux reports the file. The file is not opened, so its locks stay.</summary>
    public static FileIdentity? FromKernel(string path)
    {
        try
        {
            var name = Encoding.UTF8.GetBytes(path + '\0');
            if (!OperatingSystem.IsLinux() || Statx(AT_FDCWD, name, 0, STATX_INO | STATX_BTIME, out var status) != 0)
                return null;
            var created = (status.Mask & STATX_BTIME) == 0
                ? DateTime.UnixEpoch
                : FileTimes.FromUnix(status.BirthSeconds, status.BirthNanoseconds) ?? DateTime.UnixEpoch;
            // Inode numbers are reused.
            return new FileIdentity($"{status.Device:x}:{status.Inode:x}:{created.Ticks:x}", created);
        }
        catch (Exception e) when (e is EntryPointNotFoundException or DllNotFoundException)
        {
            return null;
        }
    }

    [DllImport("libc", EntryPoint = "statx")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Statx(int folder, byte[] path, int flags, uint mask, out Status status);

    /// <summary>Linux's <c>struct statx</c>, whose layout is the same on all architectures.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private struct Status
    {
        [FieldOffset(0)] public uint Mask;
        [FieldOffset(32)] public ulong Inode;
        [FieldOffset(80)] public long BirthSeconds;
        [FieldOffset(88)] public uint BirthNanoseconds;
        [FieldOffset(136)] public ulong Device;
    }
}
