using System.CommandLine;
using Akka.Zab.Server.Configuration;
using Akka.Zab.Server.Configuration.Hocon;
using Akka.Zab.Server.Configuration.ZooCfg;

namespace Akka.Zab.Server.Cli;

/// <summary><c>zab config</c>: converts a zoo.cfg to HOCON.</summary>
internal static class ConfigCommand
{
    public static Command Create()
    {
        var file = new Argument<string>("file") { Description = "Configuration file of a ZooKeeper server, zoo.cfg." };
        var command = new Command("config", "Converts a zoo.cfg to HOCON and prints it.") { file };
        command.SetAction(parsed => Console.Write(Convert(parsed.GetRequiredValue(file))));
        return command;
    }

    /// <summary>Returns HOCON that <c>zab check</c> accepts.</summary>
    /// <exception cref="RefusedException">The file is not a zoo.cfg, or no server could use it.</exception>
    public static string Convert(string file)
    {
        var text = TextFile.Read(file);
        if (!ZooKeeperFile.IsOne(text)) throw new RefusedException($"{file} is not a zoo.cfg.");
        var given = GivenSettings.Read(
            () => ZooKeeperFile.Read(text, file, new ServerIdentity(AssumesFirst: true)) with { ForServer = null },
            new ServerOptions(file, Data: null, Sets: [], Log: null, UntilInputEnds: false));
        var check = ServerCheck.Of(given);
        if (check is { Plan: null, Problems: [var problem, ..] }) throw new RefusedException(problem);
        var comments = (check.Plan?.LostProtections ?? []).Select(lost => lost.Warning).Concat(given.Notes)
            .Prepend($"Converted from {Path.GetFileName(file)}, for \"zab server --config\".");
        return string.Concat(comments.Select(comment => $"# {comment.ReplaceLineEndings(" ")}\n")) + HoconWriter.Write(given.Settings);
    }
}
