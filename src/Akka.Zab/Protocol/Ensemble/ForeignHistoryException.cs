namespace Akka.Zab.Protocol;

/// <summary>The data of this server belongs to another ensemble than the servers that it was told to join.</summary>
internal sealed class ForeignHistoryException(int self, long own, int other, long others) : HistoryConflictException(
    $"The data of server {self} belongs to another ensemble than that of server {other} ({own:x16}, {others:x16}), "
    + "which has a leader.")
{
    /// <inheritdoc />
    protected override string Finding(string folder) =>
        $"If that ensemble was restored or began without this server, the folder {folder} may have the later data";
}
