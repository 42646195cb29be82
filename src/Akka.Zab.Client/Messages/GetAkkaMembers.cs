namespace Akka.Zab.Client;

/// <summary>
/// Lists the Akka cluster of the connected server, as JSON in one <see cref="PieceReply"/>. Only the client port
/// carries it. It is never repeated, because a server that does not know it closes the connection.
/// </summary>
internal sealed record GetAkkaMembers : Request;
