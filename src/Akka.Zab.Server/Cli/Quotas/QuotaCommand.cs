using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using Akka.Zab.Client;
using Akka.Zab.Server.Cli.Output;
using Akka.Zab.Server.Cli.Znodes;
using Spectre.Console;

namespace Akka.Zab.Server.Cli.Quotas;

/// <summary><c>zab quota</c>: shows and changes the limits of subtrees.</summary>
internal static class QuotaCommand
{
    private const string Details = """
        These are the quotas of zkCli's setquota. The commands do not work with a chroot.

        By default, whoever may read a znode may change its quota. To prevent that, run 'zab acl set -R
        /zookeeper/quota auth::cdrwa' as the superuser.

        A new quota copies the ACL of /zookeeper/quota, with world:anyone replaced by those who may read the limited
        znode. Quotas that zkCli creates are open to everyone, so they reveal the path.
        """;

    private const string SetDetails = """
        The znode must exist. The value none removes a limit. A soft limit is not logged if there is a hard limit of
        the same kind.

        After a refused write, zab, the HTTP port and ZabClient report the usage, unless you use a chroot or may not
        read the quota.

        JSON: as for 'zab quota get'.
        """;

    private const string GetDetails = """
        The exit code is 1 if the znode has no quota of its own.

        JSON: path, count, bytes. The last two have used, soft and hard; null means no limit.
        """;

    private const string ListDetails = """
        It lists a quota only if you may read its znode and that znode's ancestors. JSON: an array of the objects of
        'zab quota get'.
        """;

    private const string DeleteDetails = "The quotas of descendants stay. Deleting a znode does not remove its quota.";

    public static Command Create() => new DetailedCommand(
        "quota", "Shows or changes the limits on the size of subtrees.", Details) { Set(), Get(), List(), Delete() };

    private static Command Set()
    {
        var count = Limit("--count", "-n", "Soft limit on the number of znodes, the znode itself included. Exceeding it is logged.");
        var bytes = Limit("--bytes", "-b", "Soft limit on the bytes of data.");
        var hardCount = Limit(
            "--hard-count", "-N", "Hard limit on the number of znodes. A zoo.cfg needs enforceQuota=true for hard limits.");
        var hardBytes = Limit("--hard-bytes", "-B", "Hard limit on the bytes of data.");
        Option<long?>[] limits = [count, bytes, hardCount, hardBytes];
        var command = new ZnodeCommand(
            "set", "Sets the given limits of a subtree, and keeps its others.", "zab quota set /app --hard-count 1000",
            SetDetails);
        foreach (var limit in limits) command.Command.Options.Add(limit);
        command.Command.Validators.Add(result =>
        {
            if (limits.All(limit => result.GetResult(limit) is null))
                result.AddError("Give --count, --bytes, --hard-count or --hard-bytes.");
        });
        return command.Asks(async (client, request, stop) =>
        {
            var (store, line) = (await QuotaStore.OpenAsync(client, stop), request.Line);
            await store.SetAsync(request.Path, old => new QuotaLimits(
                line.GetValue(count) ?? old.Count, line.GetValue(bytes) ?? old.Bytes,
                line.GetValue(hardCount) ?? old.HardCount, line.GetValue(hardBytes) ?? old.HardBytes));
            Print(await store.GetAsync(request.Path), request.Json);
        });
    }

    private static Command Get() => new ZnodeCommand(
        "get", "Prints the limits and the usage of a subtree.", "zab quota get /app", GetDetails)
        .Reads(async (client, request, stop) =>
            Print(await (await QuotaStore.OpenAsync(client, stop)).GetAsync(request.Path), request.Json));

    private static Command Delete() => new ZnodeCommand(
        "delete", "Removes all limits of a subtree.", "zab quota delete /app", DeleteDetails)
        .Deletes(async (client, request, stop) =>
            await (await QuotaStore.OpenAsync(client, stop)).DeleteAsync(request.Path));

    private static Command List()
    {
        var session = new EnsembleSession();
        var json = JsonOutput.Option();
        var command = new DetailedCommand(
            "list", "Prints the limits and the usage of all subtrees that you may read.", ListDetails) { json };
        foreach (var option in session.Options) command.Options.Add(option);
        command.SetAction((parsed, stop) => session.RunAsync(
            parsed,
            async client =>
            {
                var quotas = await (await QuotaStore.OpenAsync(client, stop)).ListAsync();
                if (parsed.GetValue(json)) JsonOutput.Print(new JsonArray([.. quotas.Select(Json)]));
                else PrintTable(quotas);
            },
            stop,
            Timeout.InfiniteTimeSpan));
        return command;
    }

    private static void Print(QuotaReport quota, bool json)
    {
        if (json) JsonOutput.Print(Json(quota));
        else PrintTable([quota]);
    }

    private static void PrintTable(IEnumerable<QuotaReport> quotas)
    {
        var table = new Table().Border(TableBorder.Rounded).AddColumns("Path", "Znodes", "Soft", "Hard", "Bytes", "Soft", "Hard");
        foreach (var (path, limits, usage) in quotas)
        {
            long?[] numbers = [usage?.Count, limits.Count, limits.HardCount, usage?.Bytes, limits.Bytes, limits.HardBytes];
            table.AddRow([Markup.Escape(TerminalText.Escape(path)), .. numbers.Select(static number => number >= 0 ? $"{number}" : "-")]);
        }
        AnsiConsole.Write(table);
    }

    private static JsonObject Json(QuotaReport quota) => new()
    {
        ["path"] = quota.Path,
        ["count"] = Json(quota.Usage?.Count, quota.Limits.Count, quota.Limits.HardCount),
        ["bytes"] = Json(quota.Usage?.Bytes, quota.Limits.Bytes, quota.Limits.HardBytes),
    };

    private static JsonObject Json(long? used, long soft, long hard) =>
        new() { ["used"] = used, ["soft"] = soft < 0 ? null : soft, ["hard"] = hard < 0 ? null : hard };

    private static Option<long?> Limit(string name, string alias, string description) => new(name, alias)
    {
        Description = description,
        HelpName = "N|none",
        CustomParser = result =>
        {
            var text = result.Tokens[0].Value;
            if (text is "none" or "-1") return -1;
            if (long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var limit)) return limit;
            result.AddError($"{name} must be a whole number of 0 or more, without a unit, or none; not {text}.");
            return null;
        },
    };
}
