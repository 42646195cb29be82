namespace Akka.Zab.Protocol;

/// <summary>
/// The leader lacks transactions that this server has imported from ZooKeeper. The log of ZooKeeper's last leader can
/// end with writes that were never acknowledged, so the data is not necessarily the later one.
/// </summary>
internal sealed class ImportConflictException(string message) : HistoryConflictException(message)
{
    /// <inheritdoc />
    public override string Explain(string folder) =>
        $"{Message} This server has not served since its import from ZooKeeper. If the running servers imported the "
        + "final files of a majority of ZooKeeper's servers, they have every acknowledged write: "
        + $"move the folder {folder} away, and start this server again. Otherwise stop all servers, and import again "
        + "everywhere from all of ZooKeeper's folders, which loses the writes since the move. "
        + "With PostgreSQL, delete a server's rows too.";
}
