using Akka.Zab.History;
using Akka.Zab.Hosting;
using Akka.Zab.Offline;
using Akka.Zab.Protocol;

namespace Akka.Zab.Server.Configuration;

/// <summary>The part of <c>zab check</c> that applies <see cref="LoneData"/> to the data on this machine.</summary>
internal static class LoneDataCheck
{
    /// <summary>Returns the error with which the server would refuse to start; otherwise null.</summary>
    public static string? FindRefusal(ZabSettings settings)
    {
        try
        {
            var marks = new FolderMarks(settings.DataFolder);
            // The data may be large, so it is not read for a single server that stays one, or a member that does.
            var isSuspect = marks.Command?.Epoch > marks.LoneEpoch
                ? IsOnlyVoter(settings) && !marks.Command.IsAlone
                : (marks.LoneEpoch > 0) != (IsOnlyVoter(settings) && !settings.Reconfigurable);
            if (!isSuspect || (ReadJournal(settings) ?? ReadHistory(settings, marks)) is not { } stored)
                return null;
            return LoneData.FindRefusal(
                settings.ServerId, Wiring.Ensemble(settings), settings.Reconfigurable,
                stored with { LoneEpoch = marks.LoneEpoch, Command = marks.Command })?.Explain(settings.DataFolder);
        }
        catch (Exception e) when (BackupFolder.IsFault(e) || e is BackupException or UnverifiableException)
        {
            // The folder may be missing, or belong to another user. The start checks it again.
            return null;
        }
    }

    /// <summary>Returns a warning if the server would wait for an ensemble without a limit; otherwise null.</summary>
    public static string? FindEndlessWait(ZabSettings settings) =>
        settings is { Reconfigurable: true, Self.Address: not null } && IsOnlyVoter(settings)
        && SingleServerWait.IsEndless(settings.ServerId, settings.Peer) && !DataFolder.HasJournal(settings.DataFolder)
        && !File.Exists(Path.Combine(settings.DataFolder, DataFolder.MarkName))
            ? $"Server {settings.ServerId} {SingleServerWait.EndlessReason}"
            : null;

    private static bool IsOnlyVoter(ZabSettings settings) =>
        Wiring.Ensemble(settings).Quorum.IsSoleVoter(settings.ServerId);

    /// <summary>Returns null unless the folder has the intact SQLite files of this server, and it is stopped.</summary>
    private static Recovered? ReadJournal(ZabSettings settings)
    {
        var folder = settings.DataFolder;
        var isInFolder = settings.Journal.ConnectionString.Length == 0 && DataFolder.HasJournal(folder);
        if (!isInFolder || FolderCopy.IsInUse(folder))
            return null;
        using var copy = FolderCopy.Of(folder, static _ => { });
        var files = new InspectedFolder(copy, static _ => { });
        if (files.ServerId != settings.ServerId || files.Damage is not null || files.ReadTree() is not { } tree)
            return null;
        var state = files.State;
        return new Recovered(
            state.AcceptedEpoch, state.CurrentEpoch, tree, [], tree.LastZxid, state.Vote,
            state.VoteRow?.EnsembleId ?? 0);
    }

    /// <summary>Stands in for a journal that is locked, or in another database.</summary>
    private static Recovered? ReadHistory(ZabSettings settings, FolderMarks marks)
    {
        if (marks.Command?.Epoch > marks.LoneEpoch)
            return new Recovered(0, 0, Tree.ZnodeTree.Empty, [], 0, VoteState.Begins);
        return ClientAddressCheck.ReadConfig(settings.HistoryArchive) is { } tree
            ? new Recovered(0, 0, tree, [], tree.LastZxid) : null;
    }
}
