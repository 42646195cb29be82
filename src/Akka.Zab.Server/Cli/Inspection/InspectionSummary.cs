using System.Text.Json.Nodes;
using Akka.Zab.History;
using Akka.Zab.Server.Cli.Backups;
using Akka.Zab.Server.Cli.Znodes;
using Akka.Zab.Tree;

namespace Akka.Zab.Server.Cli.Inspection;

/// <summary>What <c>zab inspect</c> prints without options, as lines of text and as JSON.</summary>
internal sealed record InspectionSummary(string[] Lines, JsonObject Json)
{
    public static InspectionSummary OfBackup(BackupFile backup)
    {
        var (tree, file) = backup;
        return new(
            [
                $"backup         format {file.Version}, {file.Bytes} bytes" + (file.Time is { } time ? $", taken {Text(time)}" : ""),
                $"epoch          {Zxid.Epoch(tree.LastZxid)}",
                Line(tree),
                "damage         none",
            ],
            new JsonObject
            {
                ["kind"] = "backup",
                ["format"] = file.Version,
                ["bytes"] = file.Bytes,
                ["time"] = file.Time,
                ["epoch"] = Zxid.Epoch(tree.LastZxid),
                ["lastZxid"] = Zxid.Text(tree.LastZxid),
                ["tree"] = ToJson(tree),
                ["damage"] = null,
            });
    }

    public static InspectionSummary OfFolder(int? serverId, InspectedFolder folder, ZnodeTree? tree)
    {
        var (state, snapshot) = (folder.State, folder.State.Snapshot);
        var first = folder.FirstZxid is { } zxid ? Zxid.Text(zxid) : null;
        var hasVote = state.Vote.HasVote();
        return new(
            [
                $"server         {(serverId is null ? "unknown" : $"{serverId}")}",
                $"epochs         current {state.CurrentEpoch}, accepted {state.AcceptedEpoch}",
                $"vote           {(hasVote ? "held" : "not held")}",
                "journal        " + (first is null ? "no transactions" : $"{first} to {Zxid.Text(state.LastZxid)}, {folder.TransactionCount} transactions"),
                $"committed      up to {Zxid.Text(folder.Committed)}; not recorded as committed: {folder.UncommittedCount}",
                "snapshot       " + (snapshot.Number == 0 ? "none" : $"number {snapshot.Number}, as of {Zxid.Text(snapshot.Zxid)}"),
                Line(tree),
                $"damage         {folder.Damage ?? "none"}",
            ],
            new JsonObject
            {
                ["kind"] = "folder",
                ["serverId"] = serverId,
                ["currentEpoch"] = state.CurrentEpoch,
                ["acceptedEpoch"] = state.AcceptedEpoch,
                ["hasVote"] = hasVote,
                ["firstZxid"] = first,
                ["lastZxid"] = Zxid.Text(state.LastZxid),
                ["committedZxid"] = Zxid.Text(folder.Committed),
                ["transactions"] = folder.TransactionCount,
                ["uncommitted"] = folder.UncommittedCount,
                ["snapshot"] = snapshot.Number == 0 ? null : new JsonObject { ["number"] = snapshot.Number, ["zxid"] = Zxid.Text(snapshot.Zxid) },
                ["tree"] = ToJson(tree),
                ["damage"] = folder.Damage,
            });
    }

    static string Text(DateTimeOffset time) => ReadCommands.Time(time.ToUnixTimeMilliseconds());

    static string Line(ZnodeTree? tree) => "tree           " + (tree is null
        ? "cannot be read"
        : $"{tree.Count} znodes ({tree.EphemeralCount} ephemeral), {tree.DataBytes} bytes of data, {tree.SessionCount} sessions, "
            + $"as of {Zxid.Text(tree.LastZxid)}");

    static JsonObject? ToJson(ZnodeTree? tree) => tree is null ? null : new JsonObject
    {
        ["zxid"] = Zxid.Text(tree.LastZxid),
        ["znodes"] = tree.Count,
        ["ephemerals"] = tree.EphemeralCount,
        ["bytes"] = tree.DataBytes,
        ["sessions"] = tree.SessionCount,
    };
}
