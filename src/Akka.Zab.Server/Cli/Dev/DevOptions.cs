namespace Akka.Zab.Server.Cli.Dev;

/// <summary>The options of <c>zab dev</c>.</summary>
/// <param name="Servers">How many servers.</param>
/// <param name="Data">Server i keeps its data in the folder i below this one.</param>
/// <param name="ClientPort">The first server's port for ZooKeeper clients.</param>
/// <param name="RemotePort">The first server's port for Akka.</param>
/// <param name="AdminPort">The first server's port for HTTP; 0 for none.</param>
/// <param name="Fresh">Delete existing data first.</param>
/// <param name="Restart">Restart a server that exits.</param>
/// <param name="Sets">Settings for every server, as <c>path=value</c>.</param>
/// <param name="UntilInputEnds">Stop when standard input ends.</param>
internal sealed record DevOptions(
    int Servers, string Data, int ClientPort, int RemotePort, int AdminPort, bool Fresh, bool Restart,
    IReadOnlyList<string> Sets, bool UntilInputEnds)
{
    /// <summary>All on loopback.</summary>
    public const string Host = "127.0.0.1";

    /// <summary>The first line of the settings, by which the command knows a file as its own.</summary>
    public const string Header = "# Written by \"zab dev\" at every start.";

    public IEnumerable<int> Ids => Enumerable.Range(1, Servers);

    public string ClientAddress(int id) => $"{Host}:{ClientPort + id - 1}";

    public string RemoteAddress(int id) => $"akka.tcp://{MemberAddresses.DefaultSystemName}@{Host}:{RemotePort + id - 1}";

    /// <summary>A server's HTTP port; null for none.</summary>
    public int? HttpPort(int id) => AdminPort == 0 ? null : AdminPort + id - 1;

    public string Folder(int id) => Path.Combine(Data, $"{id}");

    /// <summary>The settings of one server, as HOCON.</summary>
    public string Hocon(int id)
    {
        var members = string.Concat(Ids.Select(member =>
            $$"""

                { id = {{member}}, address = "{{RemoteAddress(member)}}" }
            """));
        return $$"""
            {{Header}}
            akka.zab {
              server-id = {{id}}
              members = [{{members}}
              ]
              client-port { host = "localhost", port = {{ClientPort + id - 1}} }
              admin.port = {{(HttpPort(id) is { } http ? $"{http}" : "off")}}
            }
            akka.remote.dot-netty.tcp { hostname = "{{Host}}", port = {{RemotePort + id - 1}} }

            """;
    }
}
