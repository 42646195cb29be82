using System.CommandLine;
using Akka.Zab.Client;
using Akka.Zab.Server.Cli.Output;

namespace Akka.Zab.Server.Cli.History;

/// <summary>Describes a <see cref="SubtreeDeletion"/>, and the commands that undo it.</summary>
internal static class DeletionPrint
{
    public static string Describe(this SubtreeDeletion deletion)
    {
        var (last, _, count) = deletion;
        return $"{TerminalText.Escape(last.Path)} was deleted"
            + $"{(count > 1 ? $" with {HistoryPrint.Count(count - 1, "descendant")}" : "")} "
            + $"at {HistoryPrint.Time(last.Time)} by "
            + $"{(last.Identities.Count > 0 ? HistoryPrint.Identities(last) : $"session 0x{last.SessionId:x}")}"
            + $"{(last.Address is { } address ? $" from {TerminalText.Escape(address)}" : "")}.";
    }

    /// <summary>Returns the command that restores the whole subtree.</summary>
    public static string UndoLine(this SubtreeDeletion deletion, ParseResult parsed) => UndoCommand.LineFor(
        parsed,
        $"{TerminalText.ShellWord(deletion.Last.Path)} --to {HistoryPrint.Zxid(deletion.UndoTo)}"
        + (deletion.HasWrites ? " --last-values" : ""));

    /// <summary>Says what <see cref="UndoLine"/> leaves out; null for nothing.</summary>
    public static string? Warning(this SubtreeDeletion deletion, ParseResult parsed) => deletion switch
    {
        { ReachesGap: true } =>
            "This server's history has a gap before that. Znodes deleted during or before it are left out.",
        { Extended: { } all } =>
            $"That leaves out {HistoryPrint.Count(all.Count - deletion.Count, "znode")} deleted there shortly before. "
            + $"To include them: {all.UndoLine(parsed)}",
        _ => null,
    };
}
