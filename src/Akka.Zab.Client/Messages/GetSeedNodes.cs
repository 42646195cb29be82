using System.Text;
using Akka.Actor;

namespace Akka.Zab.Client;

/// <summary>
/// Asks for the Akka addresses at which the connected server finds the ensemble's members. Only the client port carries
/// it. It is never repeated, because a server that does not know it closes the connection.
/// </summary>
/// <remarks>
/// <c>/zookeeper/config</c> is no substitute: in a restored copy it names the original's servers.
/// </remarks>
internal sealed record GetSeedNodes : Request
{
    /// <summary>Returns the reply: one address in each line, or none if the servers are no seed nodes.</summary>
    public static PieceReply ToReply(IEnumerable<Address> servers) =>
        new(Encoding.UTF8.GetBytes(string.Join('\n', servers)), More: false);

    /// <exception cref="UriFormatException">A line is no address.</exception>
    public static Address[] AddressesIn(PieceReply reply) =>
    [
        .. Encoding.UTF8.GetString(reply.Bytes).Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(Address.Parse),
    ];
}
