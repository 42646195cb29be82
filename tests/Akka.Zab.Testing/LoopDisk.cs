using System.Globalization;

namespace Akka.Zab.Testing;

/// <summary>An ext4 file system with a journal, on a loop device. Needs root.</summary>
public sealed class LoopDisk : IDisposable
{
    public const string Mkfs = "/usr/sbin/mkfs.ext4", LoopControl = "/dev/loop-control";

    private readonly string _device;

    private LoopDisk(string folder)
    {
        Folder = Directory.CreateDirectory(folder).FullName;
        new Command("mount", "-o", "loop", ImageOf(folder), folder).Run();
        // Unlike a search of /proc/mounts, findmnt resolves the links in the folder's path.
        using var findmnt = new Command("findmnt", "--noheadings", "--output=SOURCE", "--mountpoint", Folder).Start();
        _device = findmnt.StandardOutput.ReadLine() ?? throw new IOException($"{Folder} is not mounted.");
    }

    public string Folder { get; }

    /// <summary>The bytes and the flushes that the device has received.</summary>
    public (long Bytes, long Flushes) Counts
    {
        get
        {
            var fields = File.ReadAllText($"/sys/block/{Path.GetFileName(_device)}/stat")
                .Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .Select(text => long.Parse(text, CultureInfo.InvariantCulture)).ToArray();
            return (fields[6] * 512, fields[15]);
        }
    }

    /// <summary>Mounts a new file system, whose image is beside the folder.</summary>
    public static LoopDisk Create(string folder, int mebibytes)
    {
        // A sparse image would add the allocations of the file system below it to every flush.
        new Command("dd", "if=/dev/zero", $"of={ImageOf(folder)}", "bs=1M", $"count={mebibytes}", "conv=fsync").Run();
        new Command(Mkfs, "-q", "-b", "4096", "-j", "-E", "nodiscard,lazy_itable_init=0", ImageOf(folder)).Run();
        return new LoopDisk(folder);
    }

    /// <summary>Bypasses the cache of the file system that holds the image, which must support direct I/O.</summary>
    public void UseDirectIo() => new Command("losetup", "--direct-io=on", _device).Run();

    /// <summary>Mounts a copy of the device. As after a power failure, it lacks what was only in the cache.</summary>
    public LoopDisk CopyTo(string folder)
    {
        // The kernel may write back meanwhile, and a copy from two moments is no state that a disk can have.
        for (var before = -1L; before != Counts.Bytes;)
        {
            before = Counts.Bytes;
            File.Copy(ImageOf(Folder), ImageOf(folder), overwrite: true);
        }
        return new LoopDisk(folder);
    }

    public void Dispose()
    {
        // A process that is being killed may still have files open.
        new Command("umount", "--lazy", Folder).Run();
        File.Delete(ImageOf(Folder));
    }

    private static string ImageOf(string folder) => folder + ".img";
}
