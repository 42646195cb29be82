using System.CommandLine;
using Akka.Zab.Server.Configuration;
using Akka.Zab.Server.Host;

namespace Akka.Zab.Server.Cli;

/// <summary><c>zab check</c>: validates a settings file without starting a server.</summary>
internal static class CheckCommand
{
    private const string Details = """
        Errors give exit code 1. They include data that the server would refuse: an unfinished migration or restore,
        a journal that ends before its backups, or an ensemble's data if the settings name no other voter.
        A container with too little memory is an error too, so run the command with the server's limit.
        With reconfig = on, it also looks for published client addresses in the server's history or scheduled backups.
        """;

    public static Command Create()
    {
        var file = new Argument<string>("file") { Description = "Settings file of the server: HOCON, or a zoo.cfg." };
        var data = ServerCommand.DataOption();
        var sets = ServerCommand.SetOption();
        var command = new DetailedCommand(
            "check",
            "Validates a settings file and shows the resulting configuration. Starts no server and changes no data. "
            + $"Tries a configured database for at most {DatabaseCheck.TimeoutSeconds} s. One that cannot be used is "
            + "only a warning, with exit code 0, because the file may be meant for another machine.",
            Details)
        {
            file, data, sets,
        };
        command.SetAction((parsed, _) => RunAsync(new ServerOptions(
            parsed.GetRequiredValue(file), parsed.GetValue(data), parsed.GetValue(sets) ?? [], Log: null, UntilInputEnds: false)));
        return command;
    }

    private static async Task<int> RunAsync(ServerOptions options)
    {
        var check = CertificateCheck.AddTo(
            ServerCheck.Of(GivenSettings.Read(options), StartStage.Member), DateTimeOffset.UtcNow);
        if (check.Plan is { } plan)
        {
            if (StoredDataCheck.FindEndlessWait(plan.Settings) is { } wait)
                check = check with { Warnings = [.. check.Warnings, wait] };
            Console.WriteLine(ServerSummary.Name(plan.Settings));
            foreach (var line in ServerSummary.Of(plan)) Console.WriteLine(line);
        }
        var defaults = KnownSettings.From(ServerConfig.DefaultsFor(check.Plan?.Settings));
        var differences = Differences.Of(check.Given.Settings, defaults).ToArray();
        if (differences.Length > 0) Console.WriteLine($"{(check.Plan is null ? "" : "\n")}changed from the defaults:");
        foreach (var (name, value, location) in differences) Console.WriteLine($"  {name} = {value}   ({location.Short})");
        foreach (var warning in check.Warnings) Console.WriteLine($"warning: {warning}");
        foreach (var warning in check.Plan is null ? [] : await DatabaseCheck.FindAsync(check.Plan))
            Console.WriteLine($"warning: {warning}");
        if (check.Plan is not null && ClientAddressCheck.Find(check.Plan.Settings) is { } published)
            Console.WriteLine($"warning: {published}");
        foreach (var problem in check.Problems) Console.Error.WriteLine($"zab: {problem}");
        if (check.Plan?.Settings.Log.File is { Length: > 0 } log) OutputFile.VerifyLog(log, options.ConfigFile);
        return check.Problems.Count == 0 ? ExitCode.Ok : ExitCode.Refused;
    }
}
