using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Protocol;
using Akka.Zab.Server.Cli.Connections;
using Akka.Zab.Server.Configuration;

namespace Akka.Zab.Server.Cli;

/// <summary><c>zab members</c>: shows and changes the membership of a running ensemble.</summary>
internal static class MembersCommand
{
    private const string Details = """
        With --akka, it shows one server's view. It opens a session, so it needs a leader. A member is
        unreachable if the cluster or that server misses its heartbeats. Without a cluster, the list is empty and
        the exit code 0. A chroot has no effect.

        A second table has the last 20 evictions, with their local times. An evicted address is also a member if its
        node has restarted.

        It needs the permission that lists sessions: the role read in akka.zab.admin.roles, or dump in
        akka.zab.four-letter-words. The superuser has that role. By default, so do clients with a certificate, and
        those on a loopback address, as with 'zab dev'. After 'zab init', use admin/env.sh or env.ps1.

        JSON: an array of members with address, roles, status and reachable. It omits the evictions; each is a znode
        with JSON data, by default /leases/evicted@SYSTEM@HOST:PORT#UID.
        """;

    private const string AddDetails = """
        A new voter must already follow the leader, at exactly this address. The command waits up to 10 s for that,
        and otherwise changes nothing. 'zab members set' makes no check of new voters.

        A voter's new address is not checked either. The command warns with the old and the new address.

        The suffix ;HOST:PORT publishes a client address, with which Curator replaces its connection string.

        A server whose settings name none of its stored addresses does not contact those, until a server calls from
        there. To move a server back to such an address, name it in this command. If 'zab members list' still shows
        that address, the command changes nothing, so put it into the settings instead.
        """;

    private const string RemoveDetails = """
        During a change, every decision needs a quorum of both the old and the new configuration. So remove few
        servers at a time. An id that is not a member gets a warning, and the command still succeeds.
        """;

    private const string Config = "/zookeeper/config";

    /// <summary>A server that has just started to serve rejoins once, when it becomes eligible to vote.</summary>
    private static readonly TimeSpan _newVoterWait = TimeSpan.FromSeconds(10), _retry = TimeSpan.FromSeconds(0.5);

    public static Command Create() => AkkaMembersOption.AddTo(new DetailedCommand(
        "members",
        "Shows or changes the members of a running ensemble. A change needs akka.zab.reconfig = on, and write "
        + $"permission on {Config}, which the superuser has.\n{LoginAdvice.Superuser}",
        Details)
    {
        List(), Add(), Remove(), Set(), Unpublish(),
    });

    private static Command List()
    {
        var session = new EnsembleSession();
        var command = new Command("list", "Shows the members, and the version of the configuration.");
        return Ready(command, session, parsed => async client => Print(await ReadConfigAsync(client)));
    }

    private static async Task<string> ReadConfigAsync(ZabClient client) =>
        Encoding.UTF8.GetString((await client.GetDataAsync(Config, ReadConsistency.Linearizable)).Data ?? []);

    private static bool HasMember(string config, int id) => config.Contains($"server.{id}=", StringComparison.Ordinal);

    private static Command Add()
    {
        var session = new EnsembleSession();
        var servers = new Argument<string[]>("server")
        {
            Description = "ID=HOST:PORT:PORT2[:participant|observer]. PORT is the port "
                + "of the server's actor system. ZooKeeper's format requires PORT2, which is not used: write any other number.",
            Arity = ArgumentArity.OneOrMore,
        };
        var version = VersionOption();
        var command = new DetailedCommand(
            "add", "Adds servers, or changes the role or the address of members.", AddDetails)
        {
            servers, version,
        };
        return Ready(
            command, session,
            parsed => async client => PrintAndWarn(
                await AddAsync(client, parsed.GetRequiredValue(servers), Version(parsed.GetValue(version)))),
            EnsembleSession.DefaultTimeout + _newVoterWait);
    }

    private static async Task<string> AddAsync(ZabClient client, string[] arguments, long version)
    {
        var entries = arguments.SelectMany(static text => text.Split(
            ',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)).ToList();
        var servers = entries.Select(static text => EnsembleText.TryParseServer(text, out var server) ? server : null)
            .OfType<Member>().ToList();

        // Adding needs no READ permission.
        await client.SyncAsync();
        var current = await client.CallAsync(new GetData(Config), default) is DataReply { Data: { } config }
            && EnsembleText.TryParse(Encoding.UTF8.GetString(config), out var ensemble) ? ensemble : Ensemble.Unknown;
        var voters = NewVoters.Among(servers, current).ToList();
        for (var began = Stopwatch.GetTimestamp(); ; await Task.Delay(_retry))
        {
            try
            {
                var changed = await client.ReconfigureAsync([.. entries.Select(NewVoters.Checked)], [], version);
                foreach (var warning in servers.SelectMany(server => VoterWarnings(server, current)))
                    await Console.Error.WriteLineAsync($"warning: {warning}");
                return changed;
            }
            catch (ZabException e) when (e.Error == ZabError.NewConfigNoQuorum && voters.Count > 0)
            {
                if (Stopwatch.GetElapsedTime(began) > _newVoterWait)
                    throw new RefusedException(NewVoters.Refusal(voters));
            }
        }
    }

    /// <summary>Describes the changes of an existing voter that a mistyped id or address would also cause.</summary>
    private static IEnumerable<string> VoterWarnings(Member server, Ensemble before)
    {
        if (before.Find(server.Id) is not { Role: MemberRole.Participant } old) yield break;
        if (server.Role == MemberRole.Observer) yield return $"server {server.Id} no longer votes.";
        if (!before.Lists(server))
        {
            yield return $"the address of server {server.Id} changed from {AddressOf(old)} to {AddressOf(server)}. "
                + "If the server has not moved there, add it again with the old address.";
        }

        static string AddressOf(Member member) => $"{SocketTransport.HostOf(member.Host)}:{member.Port}";
    }

    private static Command Remove()
    {
        var session = new EnsembleSession();
        var ids = new Argument<int[]>("id")
        {
            Description = "Server id of a member.",
            Arity = ArgumentArity.OneOrMore,
        };
        var version = VersionOption();
        var command = new DetailedCommand(
            "remove", "Removes servers. A leader that is removed transfers leadership first.",
            RemoveDetails) { ids, version };
        return Ready(command, session, parsed => async client => Print(
            await RemoveAsync(client, parsed.GetRequiredValue(ids), Version(parsed.GetValue(version)))));
    }

    private static async Task<string> RemoveAsync(ZabClient client, int[] ids, long version)
    {
        // An unknown id is no error, so that a script can repeat the command. Removing needs no READ permission.
        await client.SyncAsync();
        if (await client.CallAsync(new GetData(Config), default) is DataReply { Data: { } before })
        {
            foreach (var id in ids.Where(id => !HasMember(Encoding.UTF8.GetString(before), id)))
                await Console.Error.WriteLineAsync($"warning: server {id} is not a member. Check the id.");
        }

        try
        {
            return await client.ReconfigureAsync([], ids, version);
        }
        catch (ConnectionLossException)
        {
            // The connected server may be among those removed, and leave before it replies.
            var config = await ReadConfigAsync(client);
            if (ids.Any(id => HasMember(config, id))) throw;
            return config;
        }
    }

    private static Command Set()
    {
        var session = new EnsembleSession();
        var file = new Argument<string>("file")
        {
            Description = "File with all members: lines server.ID=..., group.G=ID:ID and weight.ID=WEIGHT. "
                + "Lines that begin with # or ! are comments. akka.zab.members in reference.conf explains weighted "
                + "and hierarchical quorums.",
        };
        var version = VersionOption();
        var command = new Command("set", "Replaces all members with those in a file.") { file, version };
        return Ready(command, session, parsed =>
        {
            var name = parsed.GetRequiredValue(file);
            // Comments become empty lines, so that the others keep their numbers.
            var text = string.Join('\n', TextFile.Read(name).ReplaceLineEndings("\n").Split('\n')
                .Select(static line => line.TrimStart() is ['#' or '!', ..] ? "" : line));
            if (string.IsNullOrWhiteSpace(text)) throw new RefusedException($"{name} names no server.");
            if (TextFile.IsUndecodable(text)) throw new RefusedException($"{name} {TextFile.NotUtf8}");
            return async client => PrintAndWarn(await SetAsync(client, name, text, Version(parsed.GetValue(version))));
        });
    }

    // The server decides what is valid, because it may be an Apache ZooKeeper. The line may have a password.
    private static async Task<string> SetAsync(ZabClient client, string file, string text, long version)
    {
        try
        {
            return await client.ReconfigureAsync(text, version);
        }
        catch (BadArgumentsException) when (!EnsembleText.TryParse(text, out _, out var line) && line is not null)
        {
            throw new RefusedException(
                $"{file}, line {line}: this line is invalid, or repeats an id. Write server.ID=HOST:PORT:PORT2, "
                + "group.G=ID:ID or weight.ID=WEIGHT, and comments on lines of their own. Nothing was changed.");
        }
    }

    private static Command Unpublish() => Ready(
        new Command("unpublish", "Removes the client addresses, with which Curator replaces its connection string."),
        new EnsembleSession(),
        _ => async client => Print(await UnpublishAsync(client)));

    private static async Task<string> UnpublishAsync(ZabClient client)
    {
        var config = await ReadConfigAsync(client);
        if (Publishing(config) is not { } ensemble) return config;
        // Only a whole configuration keeps weights and groups. The version protects a concurrent change.
        return await client.ReconfigureAsync(
            EnsembleText.Of(ClientAddresses.Remove(ensemble.Members), ensemble.Version), ensemble.Version);
    }

    /// <summary>Parses a configuration; returns null if it has no client addresses.</summary>
    private static Ensemble? Publishing(string config) =>
        EnsembleText.TryParse(config, out var ensemble) && ClientAddresses.AreIn(ensemble.Members) ? ensemble : null;

    private static Command Ready(
        Command command, EnsembleSession session, Func<ParseResult, Func<ZabClient, Task>> ask,
        TimeSpan? timeout = null)
    {
        foreach (var option in session.Options) command.Options.Add(option);
        command.SetAction((parsed, stop) => session.RunAsync(parsed, ask(parsed), stop, timeout));
        return command;
    }

    private static Option<string?> VersionOption() => new("--version-is")
    {
        Description = "Change nothing unless this is the current version of the configuration, in hexadecimal as \"zab "
            + "members list\" prints it.",
        HelpName = "HEX",
    };

    private static long Version(string? text)
    {
        if (text is null) return -1;
        var digits = text.StartsWith("0x", StringComparison.OrdinalIgnoreCase) ? text[2..] : text;
        return long.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var version)
            ? version
            : throw new RefusedException($"--version-is must be a hexadecimal number, not \"{text}\".");
    }

    private static void Print(string config) => Console.WriteLine(config);

    private static void PrintAndWarn(string config)
    {
        if (Publishing(config) is not null) Console.Error.WriteLine($"warning: {ClientAddresses.Warning}");
        Print(config);
    }
}
