namespace Akka.Zab.Nemesis;

/// <summary>The disk of one server: a small one in memory, so that it can be full.</summary>
internal sealed class SmallDisk
{
    const int MiB = 1 << 20;

    readonly string _folder;

    /// <param name="folder">Where it is mounted, for the processes of this run only.</param>
    /// <param name="sizeMiB">Its size.</param>
    public SmallDisk(string folder, int sizeMiB = 192)
    {
        _folder = folder;
        Directory.CreateDirectory(folder);
        new Command("mount", "-t", "tmpfs", "-o", $"size={sizeMiB}m", "tmpfs", folder).Run();
    }

    string Ballast => Path.Combine(_folder, "ballast");

    /// <summary>Leaves no room.</summary>
    public void Fill()
    {
        using var ballast = new FileStream(Ballast, FileMode.Create, FileAccess.Write, FileShare.None, bufferSize: 0);
        // What does not fit as a whole is tried in smaller pieces.
        for (var piece = new byte[MiB]; piece.Length > 0;)
        {
            try
            {
                ballast.Write(piece);
            }
            catch (IOException)
            {
                piece = new byte[piece.Length / 2];
            }
        }
    }

    /// <summary>There is room again.</summary>
    public void Free() => File.Delete(Ballast);

    /// <summary>Makes room for so many bytes on a disk that was filled.</summary>
    public void Free(int bytes)
    {
        using var ballast = File.OpenWrite(Ballast);
        ballast.SetLength(ballast.Length - bytes);
    }

    /// <summary>Ends it; what is on it is lost, or copied.</summary>
    /// <param name="copy">Where to, or null.</param>
    public void Remove(string? copy)
    {
        if (copy is not null) new Command("cp", "-r", _folder, copy).Run();
        // A process that is being killed may have files open still.
        new Command("umount", "--lazy", _folder).Run();
    }
}
