using System.Globalization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.History;

namespace Akka.Zab.Hosting;

/// <summary>A server's files are damaged, and an operator has to decide what to do. The message says how.</summary>
internal sealed class DamagedDataException(string message) : ConfigurationException(message);

/// <summary>Decides what happens to damaged files before a database connection can change them.</summary>
internal static class StorageRepair
{
    private const string AsidePrefix = "damaged-";

    /// <summary>True if the settings name another server that could bring this one up to date.</summary>
    public static bool CanCatchUp(ZabSettings settings) =>
        settings.Join.Count > 0 || settings.Members.Any(member => member.Id != settings.ServerId && !member.IsObserver);

    /// <inheritdoc cref="JournalStores.MayBeContacted"/>
    public static bool MayBeContacted(ZabSettings settings, Address own) =>
        settings.Reconfigurable && settings.SingleServerWait > TimeSpan.Zero && own.HasGlobalScope;

    /// <summary>
    /// Verifies the files of a server that starts, and moves damaged ones aside. The mark keeps the reason, so that the
    /// history logs it and records that the vote is lost, even if the process ends in between.
    /// </summary>
    /// <param name="config">The configuration of the actor system.</param>
    /// <exception cref="DamagedDataException">The files are damaged, and no other server has the data.</exception>
    /// <exception cref="ConfigurationException">The files cannot be used.</exception>
    public static void BeforeStart(ZabSettings settings, Config config, DataFolder folder) => folder.Access(() =>
    {
        RestoreMarker.Refuse(folder);
        if (FindDamage(settings, config, folder) is not var (files, damage))
            return;
        if (!CanCatchUp(settings))
            throw new DamagedDataException($"{Describe(folder, damage)} {AdviceForSingleServer(settings, damage)}");
        var name = UnusedName(files);
        var moved = $"Its files were moved to {files.FolderFor(name)}; keep them until you have checked that the ensemble has its data.";
        using var mark = folder.OpenMark(settings.ServerId);
        mark.Reset(new MarkValue(0, mark.Initial.Repair ?? $"{Describe(folder, damage)} {moved}"));
        files.MoveTo(name);
    });

    /// <summary>
    /// Verifies the files of a stopped server that an operator is about to change. A journal that has only lost its end may be
    /// used; it is copied first, and counts as damaged until <see cref="AfterChange"/>.
    /// </summary>
    /// <param name="config">The configuration of the actor system.</param>
    /// <param name="salvages">True to fall back to the files that were moved aside, if the server has no history since.</param>
    /// <returns>A sentence about the loss; null if the files are intact.</returns>
    /// <exception cref="ConfigurationException">The files are damaged beyond that, or cannot be used.</exception>
    public static string? BeforeChange(ZabSettings settings, Config config, DataFolder folder, bool salvages) => folder.Access(() =>
    {
        if (FindDamage(settings, config, folder) is not var (files, damage))
            return salvages ? Salvage(settings, config.WithFallback(ZabSettings.Reference), folder) : null;
        if (damage.ReadableRows == 0)
        {
            var advice = CanCatchUp(settings)
                ? "Nothing was changed. Start this server: it moves the files aside and catches up from the others."
                : AdviceForSingleServer(settings, damage);
            throw new DamagedDataException($"{Describe(folder, damage)} {advice}");
        }

        var name = UnusedName(files);
        files.CopyTo(name);
        using var mark = folder.OpenMark(settings.ServerId);
        mark.Reset(new MarkValue(Math.Max(mark.Initial.Row, damage.ReadableRows + 1)));
        DropDamagedTail(settings, config, files);
        return $"{Describe(folder, damage)} Its files were copied to {files.FolderFor(name)}.";
    });

    /// <summary>Accepts the journal as it is now, after an operator has changed it.</summary>
    /// <exception cref="ConfigurationException">The mark cannot be written.</exception>
    public static void AfterChange(ZabSettings settings, DataFolder folder) => folder.Access(() =>
    {
        // A mark that root created would be unusable for the server's account.
        if (!File.Exists(folder.Mark))
            return;
        using var mark = folder.OpenMark(settings.ServerId);
        // The change has written a row; the next acknowledgement records the exact one.
        mark.Reset(new MarkValue(1));
    });

    /// <summary>Returns the newest folder of damaged files that is still there; null if none can be found.</summary>
    public static string? LastSetAside(ZabSettings settings)
    {
        var folder = Path.GetDirectoryName(DatabaseFiles.NamedFile(settings.Journal)) ?? settings.DataFolder;
        try
        {
            return Directory.GetDirectories(folder, $"{AsidePrefix}*").Max(StringComparer.Ordinal);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>If all servers were damaged, what is readable in their old files is the best history there is.</summary>
    private static string? Salvage(ZabSettings settings, Config config, DataFolder folder)
    {
        if (DatabaseFiles.Of(settings, config, folder) is not { } files
            || Directory.GetDirectories(files.FolderFor(""), $"{AsidePrefix}*").Select(Path.GetFileName)
                .Max(StringComparer.Ordinal) is not { } name)
        {
            return null;
        }

        try
        {
            var (current, old) = (new StorageCheck(settings, config, files), new StorageCheck(settings, config, files.In(name)));
            if (current.Run(new MarkValue(0)) is not null || current.LastZxid != 0)
                return null;
            if (old.Run(new MarkValue(0)) is { ReadableRows: 0 } || old.LastZxid == 0)
            {
                return "This server has no data, and none can be read from its damaged files in "
                    + $"{files.FolderFor(name)}. If no other "
                    + "server has the data, the ensemble begins with an empty tree: restore a backup instead.";
            }

            // The files count as damaged until the change is made.
            using (var mark = folder.OpenMark(settings.ServerId))
                mark.Reset(new MarkValue(old.LastRow + 1));
            files.ReplaceWith(files.In(name));
            DropDamagedTail(settings, config, files);
            return $"This is the readable part of the damaged files in {files.FolderFor(name)}, which stay there. Later writes are "
                + "lost, unless another server has them.";
        }
        catch (UnverifiableException)
        {
            return null;
        }
    }

    /// <summary>The plug-in refuses a damaged tail, so its readable rows move into the table.</summary>
    private static void DropDamagedTail(ZabSettings settings, Config config, DatabaseFiles files) => SqliteFile.EmptyTail(
        files.Journal, config.WithFallback(ZabSettings.Reference).GetConfig(settings.Journal.Key),
        settings.History.PersistenceId, dropsDamage: true);

    private static (DatabaseFiles, Damage)? FindDamage(ZabSettings settings, Config config, DataFolder folder)
    {
        config = config.WithFallback(ZabSettings.Reference);
        DatabaseFiles.ClosePooledConnections(settings, folder);
        if (DatabaseFiles.Of(settings, config, folder) is not { } files)
            return null;
        try
        {
            var mark = HighWaterMark.Read(folder.Mark, settings.ServerId);
            if (new StorageCheck(settings, config, files).Run(mark) is not { } damage)
                return null;
            // An application's empty table looks damaged, but must not be moved aside. This throws if it is one.
            if (mark is null or { Row: 0 } && settings.Journal.ConnectionString.Length > 0)
                SharedJournal.FindOtherRows(settings.Journal, config);
            return (files, damage);
        }
        catch (UnverifiableException)
        {
            return null;
        }
    }

    private static string Describe(DataFolder folder, Damage damage) => $"The data in {folder.Path} is damaged: {damage.Reason}.";

    private static string AdviceForSingleServer(ZabSettings settings, Damage damage) =>
        "No other server can bring it up to date, and nothing was changed. "
        + (damage.IsInUnusedSnapshots
            ? "The journal has all the data: move the snapshots' file away, with its -wal and -shm, and start again. "
            : "")
        + (damage.ReadableRows > 0 ? "To continue without the lost writes, run 'zab begin'. " : "")
        + (settings.Reconfigurable
            ? "If its ensemble has other servers, set akka.zab.join, and it catches up. " : "")
        + "To use a backup, move the folder away and run 'zab restore'."
        + (settings.Backups is null ? " With an empty folder the server starts with an empty tree." : "");

    private static string UnusedName(DatabaseFiles files)
    {
        var name = string.Create(CultureInfo.InvariantCulture, $"{AsidePrefix}{DateTime.UtcNow:yyyyMMdd'T'HHmmss'Z'}");
        return Enumerable.Range(1, int.MaxValue).Select(count => count == 1 ? name : $"{name}-{count}")
            .First(candidate => !Path.Exists(files.FolderFor(candidate)));
    }
}
