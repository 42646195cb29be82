namespace Akka.Zab.Testing;

/// <summary>
/// A temporary folder, which converts to its path. Its logs are saved with <see cref="ServerLogs"/> before it is
/// deleted.
/// </summary>
/// <param name="name">A part of the folder's name, by which its logs can be found.</param>
public sealed class TestFolder(string name = "test") : IDisposable
{
    public string FullName { get; } = Directory.CreateTempSubdirectory($"zab-{name}-").FullName;

    public static implicit operator string(TestFolder folder) => folder.FullName;

    public void Dispose()
    {
        if (!Directory.Exists(FullName)) return;
        ServerLogs.CopyFrom(FullName);
        Directory.Delete(FullName, recursive: true);
    }

    public override string ToString() => FullName;
}
