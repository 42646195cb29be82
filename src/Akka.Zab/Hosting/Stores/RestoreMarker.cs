namespace Akka.Zab.Hosting;

/// <summary>
/// The file that is in a data folder while a tree is installed. Without it, the files of an interrupted restore would
/// look like those of a new server, which serves an empty tree.
/// </summary>
internal static class RestoreMarker
{
    public const string Name = "restore-incomplete";

    public const string Reason = "a restore or migration into this folder did not finish";

    public static bool IsIn(string folder) => File.Exists(Path.Combine(folder, Name));

    public static void Create(DataFolder folder) => folder.Access(() =>
    {
        OwnerOnly.CreateFile(Path.Combine(folder.Path, Name));
        DurableFiles.SyncFolder(folder.Path);
    });

    public static void Remove(DataFolder folder) => folder.Access(() =>
    {
        if (!IsIn(folder.Path))
            return;
        // The other files' names must be durable first.
        DurableFiles.SyncFolder(folder.Path);
        BusyFiles.Retry(() => File.Delete(Path.Combine(folder.Path, Name)));
        DurableFiles.SyncFolder(folder.Path);
    });

    /// <exception cref="DamagedDataException">The folder is marked.</exception>
    public static void Refuse(DataFolder folder)
    {
        if (IsIn(folder.Path))
            throw new DamagedDataException(Refusal(folder.Path));
    }

    public static string Refusal(string folder) =>
        $"The data in {folder} is incomplete: {Reason}. Empty the folder, and any other database in this "
        + "server's settings. Then run 'zab restore' or 'zab migrate from-files' again.";
}
