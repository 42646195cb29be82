using Akka.Event;
using Akka.Zab.History;
using Akka.Zab.Hosting;
using Akka.Zab.Offline;
using Akka.Zab.Protocol;

namespace Akka.Zab.Server.Configuration;

/// <summary>Applies the member's rules for its data to the folder on this machine, without changing it.</summary>
internal static class StoredDataCheck
{
    /// <summary>Returns the error with which the member would refuse its data; otherwise null.</summary>
    public static string? FindRefusal(ServerPlan plan) => IfReadable(() =>
    {
        var folder = plan.Settings.DataFolder;
        // A copy that is not complete says nothing about the data that the member will find.
        if (new MigrationMarker(folder).IsFollowing) return null;
        if (RestoreMarker.IsIn(folder)) return FolderCopy.IsInUse(folder) ? null : RestoreMarker.Refusal(folder);
        return FindLostWrites(plan) ?? FindLoneData(plan.Settings);
    });

    /// <summary>Returns the refusal of <see cref="LoneData"/>; otherwise null.</summary>
    public static string? FindLoneData(ZabSettings settings) => IfReadable(() =>
    {
        var marks = new FolderMarks(settings.DataFolder);
        // The data may be large, so it is not read for a single server that stays one, or a member that does.
        var isSuspect = marks.Command?.Epoch > marks.LoneEpoch
            ? IsOnlyVoter(settings) && !marks.Command.IsAlone
            : (marks.LoneEpoch > 0) != (IsOnlyVoter(settings) && !settings.Reconfigurable);
        if (!isSuspect || (ReadJournal(settings, Recover) ?? ReadHistory(settings, marks)) is not { } stored)
            return null;
        return LoneData.FindRefusal(
            settings.ServerId, Wiring.Ensemble(settings), settings.Reconfigurable,
            stored with { LoneEpoch = marks.LoneEpoch, Command = marks.Command })?.Explain(settings.DataFolder);
    });

    /// <summary>Returns a warning if the server would wait for an ensemble without a limit; otherwise null.</summary>
    public static string? FindEndlessWait(ZabSettings settings) =>
        settings is { Reconfigurable: true, Self.Address: not null } && IsOnlyVoter(settings)
        && SingleServerWait.IsEndless(settings.ServerId, settings.Peer) && !DataFolder.HasJournal(settings.DataFolder)
        && !File.Exists(Path.Combine(settings.DataFolder, DataFolder.MarkName))
            ? $"Server {settings.ServerId} {SingleServerWait.EndlessReason}"
            : null;

    private static bool IsOnlyVoter(ZabSettings settings) =>
        Wiring.Ensemble(settings).Quorum.IsSoleVoter(settings.ServerId);

    private static string? FindLostWrites(ServerPlan plan)
    {
        var settings = plan.Settings;
        if (StorageRepair.CanCatchUp(settings) || settings.Journal.ConnectionString.Length > 0
            || !DatabaseFiles.IsSql(settings.Journal, plan.Whole)
            || BackupEnd.Read(settings.Backups, NoLogger.Instance) is not (> 0 and var backedUp))
        {
            return null;
        }

        // The listing throws for a missing permission, which File.Exists hides.
        var journal = Directory.GetFiles(settings.DataFolder, DataFolder.JournalName) is []
            ? new JournalState()
            : ReadJournal(settings, static files => files.State);
        var server = settings.History.PersistenceId;
        return journal is not null && BackupEvidence.FindLoss(server, journal, backedUp) is { } loss
            ? BackupEvidence.FindRefusal(loss, journal, StorageRepair.MayBeContacted(settings, plan.Address))
            : null;
    }

    private static string? IfReadable(Func<string?> find)
    {
        try
        {
            return find();
        }
        catch (Exception e) when (BackupFolder.IsFault(e) || e is BackupException or UnverifiableException)
        {
            // The folder may be missing, or belong to another user. The start checks it again.
            return null;
        }
    }

    /// <summary>Returns null unless the folder has the intact SQLite files of this server, and it is stopped.</summary>
    private static T? ReadJournal<T>(ZabSettings settings, Func<InspectedFolder, T?> read)
        where T : class
    {
        var folder = settings.DataFolder;
        var isInFolder = settings.Journal.ConnectionString.Length == 0 && DataFolder.HasJournal(folder);
        if (!isInFolder || FolderCopy.IsInUse(folder))
            return null;
        using var copy = FolderCopy.Of(folder, static _ => { });
        var files = new InspectedFolder(copy, static _ => { });
        // A start that was refused leaves files without rows, which name no server.
        return (files.ServerId ?? settings.ServerId) == settings.ServerId && files.Damage is null ? read(files) : null;
    }

    private static Recovered? Recover(InspectedFolder files) =>
        files is { ServerId: not null, State: var state } && files.ReadTree() is { } tree
            ? new Recovered(
                state.AcceptedEpoch, state.CurrentEpoch, tree, [], tree.LastZxid, state.Vote,
                state.VoteRow?.EnsembleId ?? 0)
            : null;

    /// <summary>Stands in for a journal that is locked, or in another database.</summary>
    private static Recovered? ReadHistory(ZabSettings settings, FolderMarks marks)
    {
        if (marks.Command?.Epoch > marks.LoneEpoch)
            return new Recovered(0, 0, Tree.ZnodeTree.Empty, [], 0, VoteState.Begins);
        return ClientAddressCheck.ReadConfig(settings.HistoryArchive) is { } tree
            ? new Recovered(0, 0, tree, [], tree.LastZxid) : null;
    }
}
