using Akka.Zab.Tree;

namespace Akka.Zab.Archive;

/// <summary>A small file that is replaced as a whole: a CRC-32C, a version byte, and the contents.</summary>
internal static class StateFile
{
    private const byte Version = 1;
    private const int HeaderBytes = sizeof(uint) + 1;

    /// <summary>Returns the contents; null if the file is missing or damaged, since archives work without it.</summary>
    public static byte[]? Read(string path)
    {
        try
        {
            using var file = new FileStream(
                path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            var bytes = new byte[file.Length];
            file.ReadExactly(bytes);
            var header = new ByteReader(bytes, path);
            var isIntact = bytes.Length >= HeaderBytes
                && header.UInt32() == Checksum.Crc32C(bytes.AsSpan(sizeof(uint))) && header.Byte() == Version;
            return isIntact ? bytes[HeaderBytes..] : null;
        }
        catch (IOException e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Replaces the file. While a reader prevents that, it stays outdated, as after a crash.</summary>
    public static void Write(string path, bool syncs, Action<ByteWriter> writeContents)
    {
        var writer = new ByteWriter();
        writer.UInt32(0);
        writer.Byte(Version);
        writeContents(writer);
        writer.PutUInt32(0, Checksum.Crc32C(writer.Written[sizeof(uint)..]));
        OwnerOnly.TryReplace(path, writer.Written, syncs);
    }
}
