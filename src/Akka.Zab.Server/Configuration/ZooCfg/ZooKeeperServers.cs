using System.Net;
using Akka.Zab.Client;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Protocol;
using Akka.Zab.Server.Configuration.Hocon;

namespace Akka.Zab.Server.Configuration.ZooCfg;

/// <summary>Converts the lines <c>server</c>, <c>group</c> and <c>weight</c>, and the file myid.</summary>
internal sealed class ZooKeeperServers(IReadOnlyList<ZooKeeperLine> lines, ConvertedSettings settings)
{
    private readonly SortedDictionary<int, (ZooKeeperLine Line, Member Member)> _servers = [];

    public static bool Reads(ZooKeeperLine line) => line.Key.Split('.') is ["server" or "group" or "weight", _];

    /// <summary>Adds the members and this server's id, and returns its own line; null if it has none.</summary>
    /// <exception cref="HoconException">A line is invalid.</exception>
    public ZooKeeperLine? Convert(ServerIdentity identity)
    {
        if (lines.FirstOrDefault(Reads) is not { } first) return null;
        var votes = new List<string>();
        foreach (var line in lines.Where(Reads))
        {
            var parts = line.Key.Split('.');
            if (!EnsembleText.TryParseNumber(parts[1], 1, 255, out var number))
            {
                throw new HoconException(
                    line.Location,
                    $"the number in {line.Key} must be from 1 to 255. Choose an unused one, in the zoo.cfg of "
                        + $"every server{(parts[0] == "group" ? "" : " and in that server's myid")}.");
            }
            if (parts[0] != "server") votes.Add($"{line.Key}={line.Value}");
            else if (!_servers.TryAdd(number, (line, Parse(line))))
                throw new HoconException(line.Location, $"server {number} has two lines.");
        }

        var inFile = AddOwnId(identity.AssumesFirst, first.Location);
        var id = identity.Id ?? inFile;
        if (!identity.HasHostname && _servers.TryGetValue(id, out var only) && IsStandaloneWithoutAddress(only.Member))
        {
            settings.Note(
                only.Line,
                $"names {only.Member.Host}, which is not an address of this machine. As in ZooKeeper, the server runs "
                    + "standalone, and does not open that port; Akka clients cannot connect");
            return only.Line;
        }
        var hosts = Hosts(id, identity.PublicHost ?? lines.Get("publicHostname")?.Value);
        var text = string.Join('\n', votes.Concat(_servers.Select(
            server => $"server.{server.Key}={EnsembleText.Spec(server.Value.Member with { Host = hosts[server.Key], Client = "" })}")));
        if (!EnsembleText.TryParse(text, out var ensemble))
            throw new HoconException(first.Location, "the lines server, group and weight contradict each other, or name a server twice.");
        settings.Set(first.Location, "akka.zab.members", ensemble.Members.Select(member => Entry(member, ensemble)));

        if (!_servers.TryGetValue(id, out var own)) return null;
        if (IsWildcard(own.Member.Host) || lines.Flag("quorumListenOnAllIPs") == true)
        {
            settings.Set(
                own.Line.Location, $"{TransportSettings.Path}.hostname",
                $"{own.Member.Host}{hosts[id]}".Contains(':') ? "::" : "0.0.0.0");
        }
        return own.Line;
    }

    /// <summary>ZooKeeper never uses the address of a standalone server, so it may be stale or behind NAT.</summary>
    private bool IsStandaloneWithoutAddress(Member own) =>
        _servers.Count == 1 && lines.Flag("standaloneEnabled") != false && lines.Flag("reconfigEnabled") != true
        && lines.Flag("quorumListenOnAllIPs") != true && !IsWildcard(own.Host) && !Machine.CanListenOn(own.Host);

    private Member Parse(ZooKeeperLine line)
    {
        var fields = line.Value.TrimEnd(';').Split(';');
        if (fields[0].Split('|', StringSplitOptions.TrimEntries) is [var address, _, ..] all)
        {
            settings.Note(line, "has several addresses, of which only the first is used");
            fields[0] = IsObserver(address) || !all.Any(IsObserver) ? address : $"{address}:observer";
        }
        return EnsembleText.TryParseServer($"{line.Key}={string.Join(';', fields)}", out var member)
            ? member with { Host = member.Host.ToLowerInvariant() }
            : throw new HoconException(line.Location, $"{line.Key} must be HOST:PORT:PORT, not \"{line.Value}\".");

        static bool IsObserver(string address) => address.EndsWith(":observer", StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>
    /// Sets the id from the file myid, and returns it. An unusable one is 0, and is refused later unless --set
    /// overrides it.
    /// </summary>
    private int AddOwnId(bool assumesFirst, Location location)
    {
        var data = lines.Get("dataDir");
        var file = data is null ? null : Path.Combine(data.Value, "myid");
        if (ReadOrNull(file) is { } text) return Set(new Location(file!, 1, 1), text.Trim());
        if (_servers.Where(server => _servers.Count == 1 || IsWildcard(server.Value.Member.Host)).ToArray() is [var only])
            return Set(only.Value.Line.Location, $"{only.Key}");

        var missing = file is null ? "there is no dataDir with a file myid" : $"there is no file {file}";
        if (!assumesFirst || _servers.Count == 0) return Set(data?.Location ?? location, $"unknown, because {missing}");
        var line = _servers.Values.First().Line;
        settings.Note(line, $"is taken to be this server, because {missing}; for another server, change server-id and the client port");
        return Set(line.Location, $"{_servers.Keys.First()}");

        int Set(Location where, string value)
        {
            var isValid = EnsembleText.TryParseNumber(value, 1, 255, out var id);
            settings.Set(where, "akka.zab.server-id", isValid ? id : value);
            return isValid ? id : 0;
        }
    }

    private static string? ReadOrNull(string? file)
    {
        try
        {
            return file is null ? null : TextFile.Read(file);
        }
        catch (RefusedException)
        {
            return null;
        }
    }

    /// <summary>Returns each server's host, with a name in place of 0.0.0.0.</summary>
    private Dictionary<int, string> Hosts(int id, string? publicHost)
    {
        var others = new List<Member>();
        foreach (var (line, member) in _servers.Values.Where(server => server.Member.Id != id))
        {
            // A connection to 0.0.0.0 reaches this machine, where two servers cannot share a port.
            if (IsWildcard(member.Host) && _servers.GetValueOrDefault(id).Member?.Port == member.Port)
            {
                throw new HoconException(
                    line.Location,
                    $"{line.Key} needs the host at which this server, number {id}, reaches it, not {member.Host}.");
            }
            others.Add(IsWildcard(member.Host) ? member with { Host = "127.0.0.1" } : member);
        }
        var hosts = others.ToDictionary(other => other.Id, other => other.Host);
        if (!_servers.TryGetValue(id, out var own)) return hosts;

        if (!IsWildcard(own.Member.Host)) hosts[id] = own.Member.Host;
        else if (publicHost is not null && SettingsReader.IsHost(publicHost)) hosts[id] = publicHost.Trim('[', ']');
        else
        {
            hosts[id] = OwnHost.Infer(own.Member, others, Machine.Local());
            settings.Note(
                own.Line,
                $"listens on all addresses, and calls itself {hosts[id]}; if the other servers' files name it "
                    + "differently, "
                    + "add publicHostname=NAME");
        }
        return hosts;
    }

    private ValueSyntax Entry(Member member, Ensemble ensemble)
    {
        var scheme = lines.Flag("sslQuorum") == true ? "akka.ssl.tcp" : "akka.tcp";
        var items = new OrderedDictionary<string, object>
        {
            ["id"] = member.Id,
            ["address"] = $"{scheme}://{MemberAddresses.DefaultSystemName}@{SocketTransport.HostOf(member.Host)}:{member.Port}",
        };
        if (member.Role == MemberRole.Observer) items["role"] = "observer";
        // An address that several servers share, such as 127.0.0.1:2181, identifies none of them, so it is not published.
        if (ClientOf(member) is { Length: > 0 } client
            && ensemble.Members.Count(other => ClientOf(other) == client) == 1)
        {
            items["client"] = client;
        }
        if (member.Weight != 1) items["weight"] = member.Weight;
        if (member.Group != 0) items["group"] = member.Group;
        return ConvertedSettings.Value(_servers[member.Id].Line.Location, items);
    }

    private string ClientOf(Member member)
    {
        var client = _servers[member.Id].Member.Client;
        return client.LastIndexOf(':') is > 0 and var colon && IsWildcard(client[..colon])
            ? SocketTransport.HostOf(member.Host) + client[colon..]
            : client;
    }

    /// <summary>True for 0.0.0.0 and ::, in any spelling.</summary>
    public static bool IsWildcard(string host) =>
        IPAddress.TryParse(host, out var address) && (address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any));
}

/// <summary>What the command line says about the server that a zoo.cfg is read for.</summary>
/// <param name="Id">Its id; null for the one in the file myid.</param>
/// <param name="PublicHost">The name by which the other servers know it; null if it is not set.</param>
/// <param name="AssumesFirst">True to take the first server if there is no file myid.</param>
/// <param name="HasHostname">True if the host that Akka.Remote listens on is set.</param>
internal readonly record struct ServerIdentity(
    int? Id = null, string? PublicHost = null, bool AssumesFirst = false, bool HasHostname = false);
