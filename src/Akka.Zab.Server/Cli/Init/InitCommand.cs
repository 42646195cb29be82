using System.CommandLine;
using Akka.Zab.Server.Cli.Output;

namespace Akka.Zab.Server.Cli.Init;

/// <summary><c>zab init</c>.</summary>
internal sealed class InitCommand
{
    private const string Details = """
        It connects to nothing. An application's certificate has the subject CN=NAME. With loopback addresses, the
        servers get consecutive ports. Without --seed-nodes-for, they join no Akka cluster.
        """;

    private static readonly SetupPorts _ports = new();
    private static readonly SetupFolders _folders = new();

    private readonly Argument<string[]> _hosts = new("HOST")
    {
        Description = "The name or IP address at which servers and clients reach each server. "
            + "Loopback addresses make a set-up for this machine.",
        Arity = ArgumentArity.OneOrMore,
    };

    private readonly Option<string> _out =
        Option("--output", "DIR", "The folder to write; it must be new or empty.", "zab-setup", "-o");

    private readonly Option<string> _seedNodesFor = new("--seed-nodes-for")
    {
        HelpName = "SYSTEM",
        Description = "Makes the servers the seed nodes of the Akka cluster whose actor systems have this name.",
    };

    private readonly Option<string> _name = Option("--name", "NAME", "The ensemble's name in the console.", "zab");
    private readonly Option<string[]> _clients = Option<string[]>(
        "--client", "NAME", "An application that gets a client certificate. May be repeated.", ["app"]);
    private readonly Option<int> _days =
        Option("--days", "N", $"How long the certificates are valid, 1 to {PrivateCa.MaxDays}.", 730);
    private readonly Option<int> _akkaPort =
        Option("--akka-port", "PORT", "The port for other servers and Akka clients.", _ports.Akka);
    private readonly Option<int> _clientPort =
        Option("--client-port", "PORT", "The port for ZooKeeper clients.", _ports.Client);
    private readonly Option<int> _httpPort =
        Option("--http-port", "PORT", "The port for health probes, metrics and the console.", _ports.Http);
    private readonly Option<string> _config =
        Option("--config-dir", "DIR", "The folder on each host to which you copy its files.", _folders.Config);
    private readonly Option<string> _data = Option("--data", "DIR", "The data folder on each host.", _folders.Data);
    private readonly Option<string> _backups =
        Option("--backup-dir", "DIR", "The folder for scheduled backups on each host.", _folders.Backups);

    public static Command Create()
    {
        var init = new InitCommand();
        var command = new DetailedCommand(
            "init",
            "Writes a production set-up: settings, a secret, a private CA with certificates, a superuser, HTTPS and scheduled backups.\n"
            + "Example: zab init zab1.example.com zab2.example.com zab3.example.com",
            Details)
        {
            init._hosts, init._out, init._name, init._clients, init._days, init._akkaPort, init._clientPort, init._httpPort,
            init._config, init._data, init._backups, init._seedNodesFor,
        };
        command.SetAction(init.Run);
        return command;
    }

    private static Option<T> Option<T>(
        string name, string value, string description, T fallback, params string[] aliases) =>
        new(name, aliases) { HelpName = value, Description = description, DefaultValueFactory = _ => fallback };

    private void Run(ParseResult parsed)
    {
        var (folder, days, now) = (parsed.GetRequiredValue(_out), parsed.GetValue(_days), DateTimeOffset.UtcNow);
        if (string.IsNullOrWhiteSpace(folder))
            throw new RefusedException("--output must name a folder.", ExitCode.Usage);
        if (days is < 1 or > PrivateCa.MaxDays)
            throw new RefusedException($"--days must be 1 to {PrivateCa.MaxDays}, not {days}.", ExitCode.Usage);
        var plan = SetupPlan.Of(
            parsed.GetRequiredValue(_name), Path.GetFullPath(folder), parsed.GetRequiredValue(_hosts),
            new SetupPorts(parsed.GetValue(_akkaPort), parsed.GetValue(_clientPort), parsed.GetValue(_httpPort)),
            new SetupFolders(parsed.GetRequiredValue(_config), parsed.GetRequiredValue(_data), parsed.GetRequiredValue(_backups)),
            parsed.GetRequiredValue(_clients));
        plan = plan with { SeedNodesFor = parsed.GetValue(_seedNodesFor) };
        using var ca = new PrivateCa(now, days);
        new SetupFiles(plan, ca).Write();

        Console.WriteLine($"Wrote the set-up to {plan.Folder}. Its certificates expire on {now.AddDays(days):yyyy-MM-dd}.");
        foreach (var line in NextSteps(plan, file => TerminalText.ShellWord(Path.Combine(folder, file)))) Console.WriteLine(line);
    }

    private static IEnumerable<string> NextSteps(SetupPlan plan, Func<string, string> pathOf)
    {
        var (first, count) = (plan.Servers[0], plan.Servers.Count);
        if (count < 3) yield return "warning: with fewer than three servers, the ensemble stops whenever one is down.";
        else if (count % 2 == 0) yield return $"warning: {count} servers tolerate no more failures than {count - 1}.";
        if (plan.IsLocal)
        {
            yield return "\nStart each server:";
            foreach (var server in plan.Servers) yield return $"  zab server --config {pathOf($"{server.Name}/zab.conf")}";
        }
        else
        {
            yield return $"\nCopy the files of each server to {first.Folders.Config} on its host:";
            foreach (var server in plan.Servers) yield return $"  {pathOf(server.Name)}  to  {server.Host}";
            yield return $"\nOn each host, as an account that owns those files, {first.Folders.Data} and {first.Folders.Backups}:";
            yield return $"  zab server --config {TerminalText.ShellWord($"{first.Folders.Config}/zab.conf")}";
        }
        var logIn = OperatingSystem.IsWindows() ? $". {pathOf("admin/env.ps1")};" : $". {pathOf("admin/env.sh")} &&";
        yield return $"""

            Then, from here:
              {logIn} zab status

            console       https://{first.At(first.Ports.Http)}/, as {SetupPlan.Admin} with the password in {pathOf("admin/password")}
            metrics       /metrics there, as {SetupPlan.Monitor} with the password in {pathOf("monitoring/password")}
            applications  need their certificate and ca.pem from {pathOf("clients")}
            CA            {pathOf("ca/ca.key")} can issue any identity: keep it safe, and off the servers
            """;
        var client = plan.Clients.FirstOrDefault(name => name == plan.SeedNodesFor) ?? plan.Clients[0];
        var servers = string.Join(',', plan.Servers.Select(server => server.At(server.Ports.Client)));
        yield return $"""

            Give the application {client} its subtree:
              zab create /{client} --acl x509:CN={client}:cdrwa
            As a .NET host, it then needs these variables, or the same keys in its section Zab:
              Zab__ConnectionString={TerminalText.ShellWord($"{servers}/{client}")}
              Zab__Tls=true
              Zab__TlsAuthorities={TerminalText.ShellWord(Path.Combine(plan.Folder, "clients", "ca.pem"))}
              Zab__TlsCertificate={TerminalText.ShellWord(Path.Combine(plan.Folder, "clients", $"{client}.pem"))}
            """;
        if (plan.SeedNodesFor is { } system)
            yield return $"Its actor system {system} then joins with AddZabClient and WithZabSeedNodes().";
    }
}
