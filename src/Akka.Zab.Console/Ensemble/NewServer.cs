using Akka.Zab.Pages.Frame;
using Akka.Zab.Protocol;

namespace Akka.Zab.Pages.Ensemble;

/// <summary>Checks the entries of the dialog that adds a server.</summary>
internal static class NewServer
{
    /// <summary>Returns the server, or what is wrong with an entry. An empty client address is not published.</summary>
    /// <param name="id">The id.</param>
    /// <param name="address">The actor system's <c>HOST:PORT</c>, or its whole Akka address.</param>
    /// <param name="votes">True for a voter.</param>
    /// <param name="client">The client address.</param>
    /// <param name="members">The current members.</param>
    public static Outcome<Member> Of(
        string id, string address, bool votes, string client, IReadOnlyList<Member> members)
    {
        if (!EnsembleText.TryParseNumber(id.Trim(), 1, 255, out var number))
            return new(null, "The server id must be a number from 1 to 255.");
        if (members.Any(member => member.Id == number))
        {
            return new(
                null,
                $"Server {number} is already a member. Choose an unused id. To change a member's role or address, use "
                + "zab members add.");
        }

        var endpoint = address.Trim().Trim('"');
        if (endpoint.Contains("://", StringComparison.Ordinal)) endpoint = endpoint.Split('@')[^1].Split('/')[0];
        if (endpoint.IndexOfAny([';', ',']) >= 0 || Parse($"{endpoint}:1:participant") is not { } server)
            return new(null, "Write the address as HOST:PORT, such as 10.0.0.14:4051, or paste its Akka address.");
        if (members.FirstOrDefault(member => (member.Host, member.Port) == (server.Host, server.Port)) is { } owner)
            return new(null, $"That is the address of server {owner.Id}.");

        // ZooKeeper's format has a second port, which means nothing here but must differ from the first.
        var spec = $"{endpoint}:{(server.Port % 65535) + 1}:{(votes ? "participant" : "observer")}";
        return Parse(string.IsNullOrWhiteSpace(client) ? spec : $"{spec};{client.Trim()}") is { } whole
            && !client.Contains(',')
            ? new(whole)
            : new(null, "Write the client address as HOST:PORT, such as 10.0.0.14:2181.");

        Member? Parse(string text) => EnsembleText.TryParseServer($"{number}={text}", out var parsed) ? parsed : null;
    }
}
