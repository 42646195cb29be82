using System.CommandLine;

namespace Akka.Zab.Server.Cli.Dev;

/// <summary><c>zab dev</c>: an ensemble of processes on this machine.</summary>
internal static class DevCommand
{
    private const string Details = """
        It prints "ready:" and the client addresses once every server serves on all its ports. A server whose HTTP
        port is in use runs without it. While a server of an earlier ensemble runs, --fresh deletes nothing.
        """;

    public static Command Create()
    {
        var servers = new Option<int>("--servers")
        {
            Description = "Number of servers, 1 to 9.",
            HelpName = "count",
            DefaultValueFactory = _ => 3,
        };
        var data = new Option<string>("--data")
        {
            Description = "Data folder. Server i keeps its data, its log and its process id in DIR/i.",
            HelpName = "DIR",
            DefaultValueFactory = _ => "data",
        };
        var clientPort = Port(
            "--client-port", "Port of the first server for ZooKeeper clients; the other servers use the next ones.",
            2181);
        var akkaPort = Port(
            "--akka-port", "Port of the first server for Akka.Remote; the other servers use the next ones.", 4051);
        var httpPort = Port(
            "--http-port",
            "Port of the first server for HTTP (health, metrics); the other servers use the next ones. 0: no HTTP.",
            8080, min: 0);
        var fresh = new Option<bool>("--fresh") { Description = "Delete the data of an earlier ensemble in DIR first." };
        var noRestart = new Option<bool>("--no-restart") { Description = "Do not restart a server that exits." };
        var sets = ServerCommand.SetOption();
        var untilInputEnds = ServerCommand.UntilInputEndsOption();
        var command = new DetailedCommand(
            "dev", "Runs an ensemble of several server processes on this machine, until Ctrl-C.", Details)
        {
            servers, data, clientPort, akkaPort, httpPort, fresh, noRestart, sets, untilInputEnds,
        };
        Range(servers, 1, 9);
        command.SetAction((parsed, _) => new DevEnsemble(new DevOptions(
            parsed.GetValue(servers),
            Folder(parsed.GetRequiredValue(data)),
            parsed.GetValue(clientPort),
            parsed.GetValue(akkaPort),
            parsed.GetValue(httpPort),
            parsed.GetValue(fresh),
            !parsed.GetValue(noRestart),
            parsed.GetValue(sets) ?? [],
            parsed.GetValue(untilInputEnds))).RunAsync());
        return command;
    }

    private static string Folder(string data) =>
        string.IsNullOrWhiteSpace(data) ? throw new RefusedException("--data needs the name of a folder.") : Path.GetFullPath(data);

    private static Option<int> Port(string name, string description, int defaultPort, int min = 1)
    {
        var option = new Option<int>(name)
        {
            Description = description,
            HelpName = "port",
            DefaultValueFactory = _ => defaultPort,
        };
        Range(option, min, 65526);
        return option;
    }

    // The parser itself rejects values that are not numbers.
    private static void Range(Option<int> option, int min, int max) => option.Validators.Add(result =>
    {
        if (result.Tokens is [var token] && int.TryParse(token.Value, out var value) && (value < min || value > max))
            result.AddError($"{option.Name} must be from {min} to {max}.");
    });
}
