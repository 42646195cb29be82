using System.Text;
using Akka.Zab.Server;
using Akka.Zab.Server.Configuration;

namespace Akka.Zab.Testing;

/// <summary>A temporary folder for settings files.</summary>
public sealed class FolderOfFiles : IDisposable
{
    private readonly TestFolder _folder = new("settings");

    public string Folder => _folder;

    public void Dispose() => _folder.Dispose();

    /// <summary>The absolute path of a file, with this system's separators.</summary>
    public string PathOf(string name) => Path.Combine(Folder, name.Replace('/', Path.DirectorySeparatorChar));

    public string Write(string name, string text) => Write(name, Encoding.UTF8.GetBytes(text));

    public string Write(string name, byte[] bytes)
    {
        var path = PathOf(name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllBytes(path, bytes);
        return path;
    }

    internal static ServerPlan Read(string file, params string[] sets) =>
        ServerPlan.Read(new ServerOptions(file, null, sets, null, false));

    /// <summary>Returns the error for an invalid file.</summary>
    public static string Refusal(string file, params string[] sets) =>
        Assert.Throws<RefusedException>(() => Read(file, sets)).Message;
}
