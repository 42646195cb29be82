using System.Text;

namespace Akka.Zab.Server.Tests.Settings;

/// <summary>Files of settings in a folder of their own, and what becomes of them.</summary>
public sealed class FolderOfFiles : IDisposable
{
    public string Folder { get; } = Directory.CreateTempSubdirectory("zab-settings-").FullName;

    public void Dispose() => Directory.Delete(Folder, recursive: true);

    public string Write(string name, string text) => Write(name, Encoding.UTF8.GetBytes(text));

    public string Write(string name, byte[] bytes)
    {
        var path = Path.Combine(Folder, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllBytes(path, bytes);
        return path;
    }

    internal static ServerPlan Read(string file, params string[] sets) =>
        ServerPlan.Read(new ServerOptions(file, null, sets, null, false));

    /// <summary>The sentence with which a file is refused.</summary>
    public static string Refusal(string file, params string[] sets) =>
        Assert.Throws<RefusedException>(() => Read(file, sets)).Message;
}
