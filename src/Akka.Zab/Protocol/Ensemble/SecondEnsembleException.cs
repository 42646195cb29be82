namespace Akka.Zab.Protocol;

/// <summary>This server is, or would become, an ensemble of its own beside the one that has it as a member.</summary>
internal sealed class SecondEnsembleException(int self, int other) : HistoryConflictException(
    $"Server {self} is a member of the ensemble of server {other}, but its settings name no other voter, and its data "
    + "is that of a second ensemble.")
{
    /// <inheritdoc />
    public override string Explain(string folder) =>
        $"{Message} To return it to the ensemble, set akka.zab.join, move the folder {folder} away, and start it "
        + "again. Keep that folder: it has the writes that this server accepted by itself. To keep it as a single "
        + $"server, run 'zab members remove {self}' on the other ensemble.";
}
