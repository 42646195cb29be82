using System.Globalization;

namespace Akka.Zab.Server.Configuration;

/// <summary>
/// The memory limits of a process. By default, .NET gives three quarters of a container to the heap. In a small one,
/// the rest cannot hold the runtime and the databases, so the kernel would kill the server when its heap fills up.
/// </summary>
/// <param name="TotalMiB">The container's limit, or else the machine's memory.</param>
/// <param name="HeapMiB">The heap limit; 0 if there is none.</param>
internal sealed record ContainerMemory(long TotalMiB, long HeapMiB)
{
    // A loaded server uses up to 90 MiB beside its heap. The rest is for the code that it runs, and for the kernel.
    private const long ReserveMiB = 112;
    private const long SmallestMiB = 4 * ReserveMiB;
    private const long SmallestWithLowerHeapMiB = 256;

    /// <summary>The limit that replaces .NET's default in a small container; null if the present one stays.</summary>
    public long? LowerHeapMiB =>
        TotalMiB is >= SmallestWithLowerHeapMiB and < SmallestMiB && Math.Abs(HeapMiB - (TotalMiB * 3 / 4)) <= 1
            ? TotalMiB - ReserveMiB
            : null;

    /// <summary>Reads the limits that the garbage collector applies to this process.</summary>
    public static ContainerMemory Read()
    {
        var variables = GC.GetConfigurationVariables();
        // The runtime shows the container's limit only through this threshold, which is a percentage of it.
        var total = GC.GetGCMemoryInfo().HighMemoryLoadThresholdBytes * 100.0 / Math.Max(1, Number("GCHighMemPercent"));
        return new ContainerMemory((long)Math.Round(total / (1 << 20)), Number("GCHeapHardLimit") >> 20);

        long Number(string name) => Convert.ToInt64(variables.GetValueOrDefault(name), CultureInfo.InvariantCulture);
    }

    /// <summary>Explains why a server must not start with these limits; null if it may.</summary>
    public string? FindRefusal()
    {
        if (TotalMiB >= SmallestMiB && HeapMiB > TotalMiB)
        {
            return $"The heap limit of {HeapMiB} MiB exceeds the memory limit of {TotalMiB} MiB, so the server could "
                + "be killed under load. Lower or remove DOTNET_GCHeapHardLimit, which .NET reads as hexadecimal.";
        }
        if (HeapMiB == 0 || TotalMiB >= SmallestMiB || TotalMiB - HeapMiB >= ReserveMiB) return null;
        var lowerHeap = TotalMiB >= SmallestWithLowerHeapMiB
            ? $", or lower the heap limit to {TotalMiB - ReserveMiB} MiB with "
                + $"DOTNET_GCHeapHardLimit=0x{(TotalMiB - ReserveMiB) << 20:X}, which also lowers the tree's limit"
            : "";
        return $"The memory limit of {TotalMiB} MiB is too small. The heap may take {HeapMiB} MiB of it, and a server "
            + $"needs {ReserveMiB} MiB beside its heap, so it could be killed under load. Raise the container's limit "
            + $"to at least {SmallestMiB} MiB{lowerHeap}.";
    }
}
