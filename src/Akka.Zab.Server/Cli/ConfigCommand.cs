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
        command.SetAction(parsed => Run(parsed.GetRequiredValue(file)));
        return command;
    }

    static int Run(string file)
    {
        var text = TextFile.Read(file);
        if (!ZooKeeperFile.IsOne(text)) throw new RefusedException($"{file} is not a zoo.cfg.");
        try
        {
            var settings = ZooKeeperFile.Read(text, file);
            var resolver = new HoconResolver(_ => null, _ => null);
            resolver.Add(settings.Members);
            Console.WriteLine($"# Converted from {Path.GetFileName(file)}, for \"zab server --config\".");
            foreach (var note in settings.Notes) Console.WriteLine($"# {note}");
            Console.Write(HoconWriter.Write(resolver.Resolve()));
            return ExitCode.Ok;
        }
        catch (HoconException e)
        {
            throw new RefusedException(e.Message);
        }
    }
}
