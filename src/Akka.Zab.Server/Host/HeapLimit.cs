using System.Runtime.InteropServices;
using System.Text;
using Akka.Zab.Server.Configuration;

namespace Akka.Zab.Server.Host;

/// <summary>
/// Lowers the heap limit in a small container, by executing the program again in the same process.
/// <see cref="GC.RefreshMemoryLimit"/> does nothing if <c>DOTNET_GCTotalPhysicalMemory</c> states the limit.
/// </summary>
internal static class HeapLimit
{
    private const string Variable = "DOTNET_GCHeapHardLimit", CommandLine = "/proc/self/cmdline";

    /// <summary>Returns only if the limit stays. The start then refuses one that is too high.</summary>
    public static void Apply()
    {
        if (!OperatingSystem.IsLinux() || ContainerMemory.Read().LowerHeapMiB is not { } mebibytes) return;
        var limit = $"0x{mebibytes << 20:X}";
        if (Environment.GetEnvironmentVariable(Variable) == limit || !File.Exists(CommandLine)) return;

        byte[] read = File.ReadAllBytes(CommandLine), line = GC.AllocateArray<byte>(read.Length, pinned: true);
        read.CopyTo(line, 0);
        var arguments = Enumerable.Range(0, line.Length).Where(at => at == 0 || line[at - 1] == 0)
            .Select(at => Marshal.UnsafeAddrOfPinnedArrayElement(line, at));
        _ = Libc.setenv(Text(Variable), Text(limit), overwrite: 1);
        _ = Libc.execv(Text(Environment.ProcessPath), [.. arguments, 0]);
        GC.KeepAlive(line);

        static byte[] Text(string? text) => Encoding.UTF8.GetBytes($"{text}\0");
    }
}
