using System.Globalization;
using System.Text.RegularExpressions;
using Akka.Zab.Protocol;
using Akka.Zab.Server.Configuration.Hocon;
using Line = Akka.Zab.Server.Configuration.ZooCfg.ZooKeeperLine;

namespace Akka.Zab.Server.Configuration.ZooCfg;

/// <summary>Converts ZooKeeper's <c>zoo.cfg</c> to server settings. Each line without a counterpart gets a note.</summary>
internal sealed partial class ZooKeeperFile
{
    readonly string _file;
    readonly List<Line> _lines;
    readonly List<MemberSyntax> _members = [];
    readonly List<string> _notes = [];

    ZooKeeperFile(string file, List<Line> lines) => (_file, _lines) = (file, lines);

    /// <summary>True if the text is a zoo.cfg and not HOCON.</summary>
    public static bool IsOne(string text) => text.ReplaceLineEndings("\n") is var lines && Known().IsMatch(lines) && !Hocon().IsMatch(lines);

    /// <summary>Converts the text of a zoo.cfg.</summary>
    /// <param name="text">The content of the file.</param>
    /// <param name="file">Its path.</param>
    /// <param name="serverId">The server whose <c>server.N</c> line names the ports; null for the one in the file myid.</param>
    /// <exception cref="HoconException">A line is invalid.</exception>
    public static SettingsFile Read(string text, string file, int? serverId = null)
    {
        var read = new ZooKeeperFile(file, Lines(text, file));
        read.AddDynamicFile();
        foreach (var line in read._lines) read.Add(line);
        read.AddServers();
        read.AddListeners(serverId is null ? read.OwnId().Id : $"{serverId}");
        read.AddHttpPort();
        return new SettingsFile(file, read._members, read._notes) { ForServer = id => Read(text, file, id) };
    }

    /// <summary>Returns <c>dataDir</c> and <c>dataLogDir</c>, also of a zoo.cfg whose other values cannot be converted.</summary>
    /// <exception cref="HoconException">A line is not of the form key=value.</exception>
    public static (string? Data, string? Logs) Folders(string text, string file)
    {
        var read = new ZooKeeperFile(file, Lines(text, file));
        return (read.Find("dataDir")?.Value, read.Find("dataLogDir")?.Value);
    }

    /// <summary>Returns the unconverted values of a zoo.cfg and of its dynamic configuration file.</summary>
    /// <exception cref="HoconException">A line is not of the form key=value.</exception>
    public static IReadOnlyDictionary<string, string> Values(string text, string file)
    {
        var read = new ZooKeeperFile(file, Lines(text, file));
        read.AddDynamicFile();
        return read._lines.GroupBy(line => line.Key).ToDictionary(lines => lines.Key, lines => lines.Last().Value);
    }

    void Add(Line line)
    {
        if (line.Key.Split('.') is ["server" or "group" or "weight", _]) return;
        if (!ZooKeeperKeys.All.TryGetValue(line.Key, out var key))
        {
            Note(line, ZooKeeperKeys.Unsupported.GetValueOrDefault(line.Key, "has no counterpart in Akka.Zab"));
            return;
        }
        if (key.Read(line.Value) is { } values)
        {
            foreach (var (path, value) in values) Set(line.Location, path, value);
        }
        else throw new HoconException(line.Location, $"{line.Key} must be {key.Expected}, not \"{line.Value}\".");
    }

    void AddServers()
    {
        var servers = _lines.Where(line => line.Key.Split('.') is ["server" or "group" or "weight", _]).ToArray();
        if (servers.Length == 0) return;
        var secure = IsOn("sslQuorum");
        foreach (var line in servers)
        {
            if (line.Key.StartsWith("server.", StringComparison.Ordinal)
                && !EnsembleText.TryParseServer($"{line.Key}={line.Value}", out _))
                throw new HoconException(line.Location, $"{line.Key} must be HOST:PORT:PORT, not \"{line.Value}\".");
        }
        var text = string.Join('\n', servers.Select(line => $"{line.Key}={line.Value}"));
        if (!EnsembleText.TryParse(text, out var ensemble))
            throw new HoconException(servers[0].Location, "the lines server, group and weight contradict each other, or name a server twice.");

        var (id, idLocation) = OwnId();
        Set(idLocation, "akka.zab.server-id", new TextPiece(idLocation, id, IsQuoted: false));
        var location = servers[0].Location;
        Set(location, "akka.zab.members", new ListPiece(location, [.. ensemble.Members.Select(Member)]));

        ValueSyntax Member(Member member)
        {
            var where = servers.First(line => line.Key == $"server.{member.Id}").Location;
            if (member.Host is "0.0.0.0" or "::")
                throw new HoconException(where, $"server.{member.Id} needs the host name at which the other servers reach it, not {member.Host}.");
            var client = member.Client.Replace("0.0.0.0:", $"{member.Host}:", StringComparison.Ordinal);
            var items = new List<(string Name, string Value)>
            {
                ("id", $"{member.Id}"),
                ("address", $"akka.{(secure ? "ssl." : "")}tcp://{MemberAddresses.DefaultSystemName}@{member.Host}:{member.Port}"),
            };
            if (member.Role == MemberRole.Observer) items.Add(("role", "observer"));
            if (client.Length > 0) items.Add(("client", client));
            if (member.Weight != 1) items.Add(("weight", $"{member.Weight}"));
            if (member.Group != 0) items.Add(("group", $"{member.Group}"));
            return new ValueSyntax(where, [new SectionPiece(where, [.. items.Select(item => new MemberSyntax(
                [item.Name], new ValueSyntax(where, [new TextPiece(where, item.Value, IsQuoted: true)]), IsAppended: false, where))])]);
        }
    }

    /// <summary>Opens the client ports that the file names and no others, although the default of the settings is port 2181.</summary>
    void AddListeners(string id)
    {
        const string section = "akka.zab.client-port";
        var own = _lines.FindLast(line => line.Key.Split('.') is ["server", var number] && number.TrimStart('0') == id.TrimStart('0'));
        if (own is not null && IsOn("quorumListenOnAllIPs")) Set(own.Location, "akka.remote.dot-netty.tcp.hostname", "0.0.0.0");

        var (plain, secure) = (ZooKeeperListener.Plain(_lines, own), ZooKeeperListener.Secure(_lines, own));
        if (plain is null) Set(new Location(_file, 0, 0), $"{section}.enabled", "off");
        else Listen(section, plain);
        if (secure is not null)
        {
            Set(secure.Port.Location, $"{section}.tls.enabled", "on");
            Listen($"{section}.tls", secure);
        }
        else if (plain is null)
        {
            _notes.Add($"{_file} names no client port, so ZooKeeper clients cannot connect to this server; clientPort=2181 opens one.");
        }

        void Listen(string path, ZooKeeperListener listener)
        {
            if (listener.Host is { } host) Set(host.Location, $"{path}.host", host.Value);
            Set(listener.Port.Location, $"{path}.port", listener.Port.Value);
        }
    }

    /// <summary>
    /// Opens the HTTP port only if the file names it and does not disable it. Unlike ZooKeeper's AdminServer, it listens on localhost
    /// by default.
    /// </summary>
    void AddHttpPort()
    {
        var (port, enabled) = (Find("admin.serverPort"), Find("admin.enableServer"));
        if ((port ?? enabled) is not { } named || (enabled is not null && ZooKeeperKeys.ParseFlag(enabled.Value) == false)) return;
        Set(named.Location, "akka.zab.admin.port", new TextPiece(named.Location, port?.Value ?? "8080", IsQuoted: false));
        if (Find("admin.serverAddress") is null)
            Note(named, "opens the HTTP port to this machine only; admin.serverAddress=0.0.0.0 opens it to other machines, which need TLS and a login");
    }

    Line? Find(string key) => _lines.FindLast(line => line.Key == key);

    bool IsOn(string key) => Find(key) is { } line && ZooKeeperKeys.ParseFlag(line.Value) == true;

    /// <summary>ZooKeeper keeps a server's own id in the file myid of its data folder.</summary>
    (string Id, Location Location) OwnId()
    {
        var data = _lines.LastOrDefault(line => line.Key == "dataDir");
        if (data is null) return ("unknown, because there is no dataDir with a file myid", new Location(_file, 0, 0));
        var file = Path.Combine(data.Value, "myid");
        try
        {
            return (TextFile.Read(file).Trim(), new Location(file, 1, 1));
        }
        catch (RefusedException)
        {
            return ($"unknown, because there is no file {file}", data.Location);
        }
    }

    void AddDynamicFile()
    {
        if (_lines.LastOrDefault(line => line.Key == "dynamicConfigFile") is not { } named) return;
        var file = Path.GetFullPath(named.Value, Path.GetDirectoryName(Path.GetFullPath(_file))!);
        try
        {
            _lines.AddRange(Lines(TextFile.Read(file), file).Where(line => line.Key != "version"));
        }
        catch (RefusedException e)
        {
            throw new HoconException(named.Location, e.Message);
        }
    }

    void Set(Location location, string path, PieceSyntax value) =>
        _members.Add(new MemberSyntax(path.Split('.'), new ValueSyntax(location, [value]), IsAppended: false, location));

    void Set(Location location, string path, object value) => Set(location, path, value is IEnumerable<string> texts
        ? new ListPiece(location, [.. texts.Select(text => new ValueSyntax(location, [new TextPiece(location, text, IsQuoted: true)]))])
        : new TextPiece(location, string.Create(CultureInfo.InvariantCulture, $"{value}"), IsQuoted: true));

    void Note(Line line, string what) => _notes.Add($"{line.Location.Source}, line {line.Location.Line}: {line.Key} {what}.");

    /// <summary>Parses the Java properties format: <c>key=value</c>, comments, and continuation lines.</summary>
    static List<Line> Lines(string text, string file)
    {
        var lines = new List<Line>();
        var rows = text.ReplaceLineEndings("\n").Split('\n');
        for (var i = 0; i < rows.Length; i++)
        {
            var location = new Location(file, i + 1, 1);
            var row = rows[i].Trim();
            if (row.Length == 0 || row[0] is '#' or '!') continue;
            while (row.EndsWith('\\') && i + 1 < rows.Length) row = row[..^1] + rows[++i].Trim();
            var separator = row.IndexOfAny(['=', ':', ' ', '\t']);
            if (separator <= 0) throw new HoconException(location, $"\"{row}\" is not of the form key=value, as the lines of a zoo.cfg are.");
            var key = row[..separator];
            if (key.StartsWith("zookeeper.", StringComparison.Ordinal)) key = key["zookeeper.".Length..];
            var value = row[separator..].TrimStart().TrimStart('=', ':').Trim().Replace("\\\\", "\\").Replace("\\:", ":");
            key = ZooKeeperKeys.NameOf(key);
            // ZooKeeper would treat quotation marks and trailing comments as part of the value.
            if (value is ['"', .., '"'] or ['\'', .., '\'']) throw new HoconException(location, $"remove the quotation marks around the value of {key}: zoo.cfg has none.");
            if (value.Contains(" #", StringComparison.Ordinal) && !Secrets.IsNamedIn(key))
                throw new HoconException(location, $"a comment needs a line of its own: move the one after {key}.");
            lines.RemoveAll(line => line.Key == key);
            lines.Add(new Line(key, value, location));
        }
        return lines;
    }

    [GeneratedRegex(@"^[ \t]*(tickTime|initLimit|syncLimit|dataDir|dataLogDir|clientPort|secureClientPort|dynamicConfigFile)[ \t]*[=:]", RegexOptions.Multiline | RegexOptions.IgnoreCase)]
    private static partial Regex Known();

    [GeneratedRegex(@"^[ \t]*(""?akka\b|zab\b|[{}])|\{[ \t]*\r?$", RegexOptions.Multiline)]
    private static partial Regex Hocon();
}
