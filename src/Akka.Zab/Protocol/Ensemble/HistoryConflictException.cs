using Akka.Zab.Tree;

namespace Akka.Zab.Protocol;

/// <summary>
/// Following the leader would overwrite transactions that this server has committed. The server stops, because only an
/// operator can choose between the two histories.
/// </summary>
internal class HistoryConflictException(string message) : Exception(message)
{
    /// <summary>The leader lacks transactions that this server has committed.</summary>
    /// <param name="leader">The leader's id.</param>
    /// <param name="committed">The last transaction that this server knows to be committed.</param>
    /// <param name="evidence">What shows the conflict, as a clause.</param>
    public static HistoryConflictException With(int leader, long committed, string evidence) => new(
        $"This server's transaction log, committed up to {Zxid.Text(committed)}, "
        + $"contradicts that of the leader, server {leader}: {evidence}.");

    /// <summary>The error for the operator.</summary>
    /// <param name="folder">This server's data folder.</param>
    public virtual string Explain(string folder) =>
        $"{Message} {Finding(folder)}: do not delete it. To keep that data, stop all servers, move the data folders of the others "
        + "away, and run 'zab begin' for this one. To give it up, move this folder away and start this server again."
        + " With PostgreSQL, delete a server's rows too.";

    /// <summary>Says what the folder holds that the leader lacks.</summary>
    protected virtual string Finding(string folder) => $"The folder {folder} has the later data";
}
