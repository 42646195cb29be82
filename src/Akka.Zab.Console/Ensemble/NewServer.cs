using System.Globalization;

namespace Akka.Zab.Pages.Ensemble;

/// <summary>Formats the entries of the dialog that adds a server.</summary>
internal static class NewServer
{
    /// <summary>Returns the server's line in ZooKeeper's format. An empty client address is not published.</summary>
    public static string LineOf(string id, string address, bool votes, string client)
    {
        // ZooKeeper's format has a second port, which means nothing here but must differ from the first.
        var port = int.TryParse(address.Split(':')[^1], CultureInfo.InvariantCulture, out var number) ? number : 0;
        var role = votes ? "participant" : "observer";
        var line = $"server.{id.Trim()}={address.Trim()}:{(port == 65535 ? 1 : port + 1)}:{role}";
        return string.IsNullOrWhiteSpace(client) ? line : $"{line};{client.Trim()}";
    }
}
