namespace Akka.Zab.Benchmarks.Ensembles;

/// <summary>The simulated disks of an ensemble, one for each server; see <c>Load/slowdisk.c</c>.</summary>
internal sealed class SlowDisk
{
    private readonly string library, control;

    public SlowDisk(LoadTools tools)
    {
        (library, control) = (tools.PathOf("slowdisk"), tools.PathOf(Path.GetRandomFileName()));
        File.WriteAllBytes(control, new byte[2 * sizeof(long)]);
    }

    /// <summary>The bytes that all servers have written, in whole pages.</summary>
    public long WrittenBytes => BitConverter.ToInt64(File.ReadAllBytes(control), sizeof(long));

    /// <summary>Changes the latency of a sync, which is 0 at first, in the running servers.</summary>
    public void SetLatency(long milliseconds)
    {
        using var file = File.OpenWrite(control);
        file.Write(BitConverter.GetBytes(milliseconds));
    }

    public Command Attach(Command server, string folder) =>
        server.With("LD_PRELOAD", library).With("SLOW_CONTROL", control).With("SLOW_FOLDER", folder);
}
