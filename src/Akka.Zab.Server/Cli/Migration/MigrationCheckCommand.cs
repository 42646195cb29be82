using System.CommandLine;
using Akka.Configuration;
using Akka.Zab.Server.Cli.Output;
using Akka.Zab.Server.Configuration;

namespace Akka.Zab.Server.Cli.Migration;

/// <summary><c>zab migrate check</c>.</summary>
internal sealed class MigrationCheckCommand
{
    private const string Details = """
        Errors give exit code 1, and prevent an import. They are: settings with which no server starts, a tree above
        memory.max-tree, a value or list of children above client-port.max-reply, and a znode whose ACL admits nobody,
        not even a superuser.

        JSON: source, sources, snapshot, transactions, digestChecked, zxid, znodes, ephemerals, sessions, treeBytes,
        findings (level, topic, text).

        The topics are settings, client-port, protection, container, local-sessions, memory, value-size, child-list,
        sasl, x509, digest, acl-scheme, superuser, ttl, quota, session-timeout and source.
        """;

    private readonly SourceOptions _sources = new();
    private readonly Option<string[]> _sets = ServerCommand.SetOption();
    private readonly Option<bool> _json = JsonOutput.Option();

    private readonly Option<string?> _config = new("--config")
    {
        Description = "Settings file of the new server. Default: the SOURCE that is a zoo.cfg, or else the default settings.",
        HelpName = "FILE",
    };

    public static Command Create()
    {
        var check = new MigrationCheckCommand();
        var command = check._sources.AddTo(new DetailedCommand(
            "check",
            "Reports what in ZooKeeper's settings and data needs a setting here, or has no counterpart. Changes nothing.\n"
            + "Example: zab migrate check /etc/zookeeper/conf/zoo.cfg",
            Details)
        {
            check._config, check._sets, check._json,
        });
        command.SetAction(check.Run);
        return command;
    }

    private int Run(ParseResult parsed)
    {
        var files = _sources.Resolve(parsed);
        var (settings, findings) = ReadSettings(parsed.GetValue(_config), parsed.GetValue(_sets) ?? [], files.ZooCfg);
        var report = MigrationReport.Of(files.Read(CancellationToken.None), settings, findings);
        if (parsed.GetValue(_json)) JsonOutput.Print(report.ToJson());
        else
        {
            report.Print();
            if (report.Errors == 0)
            {
                Console.WriteLine(
                    "Nothing prevents 'zab migrate from-files'. "
                    + "For a running ensemble, see 'zab migrate follow --help'.");
            }
        }
        return report.Errors == 0 ? ExitCode.Ok : throw new RefusedException("The errors in the report prevent an import.");
    }

    /// <summary>Invalid settings are errors in the report, and the data is then checked against the defaults.</summary>
    internal static (ZabSettings Settings, Finding[] Findings) ReadSettings(string? config, string[] sets, string? zooCfg)
    {
        var file = config ?? zooCfg;
        // A zoo.cfg names ZooKeeper's own folder, which the import replaces with --data. This one is never created.
        var options = new ServerOptions(
            file ?? "the default settings", Path.Combine(Path.GetTempPath(), Path.GetRandomFileName()), sets, Log: null,
            UntilInputEnds: false);
        Finding[] findings = [];
        try
        {
            var given = file is null
                ? GivenSettings.Read(() => SettingsFile.Parse("akka.zab.server-id = 1", options.ConfigFile), options)
                : GivenSettings.Read(options);
            findings = [.. SettingsFindings.Of(given, options.ConfigFile, zooCfg)];
            return (ServerPlan.Read(given).Settings, findings);
        }
        catch (RefusedException e)
        {
            var error = new Finding(
                SettingsFindings.Topic, $"{e.Message} The data was checked against the default settings.",
                IsError: true);
            return (ZabSettings.Read(ConfigurationFactory.Empty), [error, .. findings]);
        }
    }
}
