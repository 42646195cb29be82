using System.CommandLine;

namespace Akka.Zab.Server.Cli.Migration;

/// <summary><c>zab migrate</c>: moves data between Apache ZooKeeper and Akka.Zab.</summary>
internal static class MigrateCommand
{
    public static Command Create() => new("migrate", "Moves data between Apache ZooKeeper and Akka.Zab.")
    {
        MigrationCheckCommand.Create(),
        FollowCommand.Create(),
        CutOverCommand.Create(),
        FromFilesCommand.Create(),
        ToZooKeeperCommand.Create(),
    };
}
