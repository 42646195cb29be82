using System.Security.Cryptography;
using Akka.Zab.History;

namespace Akka.Zab.Hosting;

/// <summary>
/// The random id by which rows in PostgreSQL name their data folder. The id is the name of an empty file, which the
/// server can read even if root has run the command that created it.
/// </summary>
internal static class FolderId
{
    /// <summary>Returns the id of a folder; null if it has none, or does not exist.</summary>
    public static string? Read(string folder) => Directory.Exists(folder)
        ? Directory.GetFiles(folder, $"{RowOwner.FolderPrefix}*").Select(Path.GetFileName).Min(StringComparer.Ordinal)
        : null;

    /// <summary>Returns a new id, without storing it.</summary>
    public static string Generate() => RowOwner.FolderPrefix + RandomNumberGenerator.GetHexString(32, lowercase: true);

    /// <summary>Stores an id, and waits for the disk.</summary>
    public static void Store(DataFolder folder, string id) => folder.Access(() =>
    {
        OwnerOnly.CreateFile(Path.Combine(folder.Path, id));
        DurableFiles.SyncFolder(folder.Path);
    });
}
