using System.CommandLine;
using Akka.Zab.Server.Cli.Acls;
using Akka.Zab.Server.Cli.Backups;
using Akka.Zab.Server.Cli.Dev;
using Akka.Zab.Server.Cli.History;
using Akka.Zab.Server.Cli.Init;
using Akka.Zab.Server.Cli.Inspection;
using Akka.Zab.Server.Cli.Locks;
using Akka.Zab.Server.Cli.Migration;
using Akka.Zab.Server.Cli.Quotas;
using Akka.Zab.Server.Cli.Subtrees;
using Akka.Zab.Server.Cli.Znodes;

namespace Akka.Zab.Server.Cli;

/// <summary>The root command, <c>zab</c>, with all its subcommands.</summary>
internal static class ZabCommand
{
    public static RootCommand Create()
    {
        var root = new RootCommand("Akka.Zab: a ZooKeeper-compatible coordination service.")
        {
            InitCommand.Create(),
            ServerCommand.Create(),
            CheckCommand.Create(),
            ConfigCommand.Create(),
            ServiceCommand.Create(),
            DevCommand.Create(),
            StatusCommand.Create(),
            MembersCommand.Create(),
            LeadCommand.Create(),
            ReadCommands.Get(),
            ReadCommands.List(),
            ReadCommands.Stat(),
            ReadCommands.Watch(),
            DuCommand.Create(),
            InspectCommand.Create(),
            WriteCommands.Create(),
            WriteCommands.Set(),
            WriteCommands.Delete(),
            AclCommand.Create(),
            QuotaCommand.Create(),
            HistoryCommand.Create(),
            DiffCommand.Create(),
            UndoCommand.Create(),
            ExportCommand.Create(),
            ImportCommand.Create(),
            LockCommand.Create(),
            BackupCommand.Create(),
            VerifyCommand.Create(),
            StoredDataCommands.Begin(),
            StoredDataCommands.Rejoin(),
            RestoreCommand.Create(),
            MigrateCommand.Create(),
        };
        root.Options.OfType<VersionOption>().Single().Action = new VersionAction();
        return root;
    }
}
