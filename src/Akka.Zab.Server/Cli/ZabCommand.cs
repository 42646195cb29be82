using System.CommandLine;
using System.CommandLine.Help;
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
        var root = new RootCommand("Akka.Zab: a ZooKeeper-compatible coordination service.");
        var groups = Groups();
        foreach (var (command, _) in groups.SelectMany(static group => group.Entries)) root.Subcommands.Add(command);
        root.Options.OfType<HelpOption>().Single().Action = new GroupedHelpAction(groups);
        root.Options.OfType<VersionOption>().Single().Action = new VersionAction();
        return root;
    }

    private static CommandGroup[] Groups() =>
    [
        new(
            "Set up and run servers",
            (DevCommand.Create(), "Run an ensemble on this machine"),
            (InitCommand.Create(), "Write a secure production set-up"),
            (CheckCommand.Create(), "Validate a settings file"),
            (ServerCommand.Create(), "Run one server"),
            (ServiceCommand.Create(), "Print a systemd unit for a server")),
        new(
            "Administer an ensemble",
            (StatusCommand.Create(), "Say what is wrong, and show each server"),
            (MembersCommand.Create(), "List, add or remove members; --akka lists the Akka cluster"),
            (LeadCommand.Create(), "Transfer leadership to another server")),
        new(
            "Read znodes",
            (ReadCommands.Get(), "Print a znode's data"),
            (ReadCommands.List(), "List a znode's children"),
            (ReadCommands.Stat(), "Print a znode's versions, times and sizes"),
            (ReadCommands.Watch(), "Print the changes in a subtree as they happen"),
            (DuCommand.Create(), "Show the largest subtrees")),
        new(
            "Write znodes",
            (WriteCommands.Create(), "Create a znode"),
            (SetCommand.Create(), "Replace a znode's data"),
            (WriteCommands.Delete(), "Delete a znode or a subtree")),
        new(
            "Limit access and size",
            (AclCommand.Create(), "Show or change who may access znodes"),
            (QuotaCommand.Create(), "Show or change the size limits of subtrees")),
        new(
            "Use locks",
            (LockCommand.Create(), "Take a lock, and hold it while a program runs"),
            (LocksCommand.Create(), "List locks and elections, with holders and waiters")),
        new(
            "See and undo changes",
            (HistoryCommand.Create(), "List who changed or deleted a znode"),
            (DiffCommand.Create(), "Compare the tree at two points in time"),
            (UndoCommand.Create(), "Reverse a transaction, or bring back a subtree")),
        new(
            "Back up and copy data",
            (BackupCommand.Create(), "Save a running ensemble to a file"),
            (VerifyCommand.Create(), "Check a backup"),
            (InspectCommand.Create(), "Read a backup or a stopped server's data"),
            (ExportCommand.Create(), "Write a subtree as JSON"),
            (ImportCommand.Create(), "Write an exported subtree into the ensemble")),
        new(
            "Recover data",
            (RestoreCommand.Create(), "Restore an ensemble from a backup, or to a point in time"),
            (StoredDataCommands.Rejoin(), "Prepare a server whose data folder is an older copy"),
            (StoredDataCommands.Begin(), "Force a recovery without lost servers; may lose writes")),
        new(
            "Move from and to ZooKeeper",
            (ConfigCommand.Create(), "Convert a zoo.cfg to HOCON"),
            (MigrateCommand.Create(), "Move data between Apache ZooKeeper and Akka.Zab")),
        new(
            "Set up your shell",
            (CompletionCommand.Create(), "Print a tab completion script for bash, zsh or PowerShell")),
    ];
}
