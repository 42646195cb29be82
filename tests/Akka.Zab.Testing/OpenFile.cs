namespace Akka.Zab.Testing;

/// <summary>Reads a file that is open for writing, which the methods of <see cref="File"/> refuse on Windows.</summary>
public static class OpenFile
{
    public static byte[] ReadAllBytes(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        using var content = new MemoryStream();
        file.CopyTo(content);
        return content.ToArray();
    }
}
