using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Hosting;
using Microsoft.Data.Sqlite;

namespace Akka.Zab.Tests.Hosting;

public sealed class DataFolderTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("zab-").FullName;

    public void Dispose() => DatabaseFolder.Delete(_folder);

    [Fact]
    public void A_folder_is_made_and_held_by_one()
    {
        var path = Path.Combine(_folder, "a", "b");
        using (DataFolder.Open(path)) Assert.Throws<ConfigurationException>(() => DataFolder.Open(path));
        DataFolder.Open(path).Dispose();
    }

    [Fact]
    public async Task A_terminated_system_has_released_its_folder_whatever_callbacks_it_has()
    {
        var system = ActorSystem.Create("zab", CrashImage.ConfigOf(_folder));
        await Zab.Get(system).WhenServingAsync();
        var opened = new TaskCompletionSource();
        system.RegisterOnTermination(opened.Task.Wait);
        system.RegisterOnTermination(static () => { });

        await system.Terminate();

        var failure = Record.Exception(() => DataFolder.Open(_folder).Dispose());
        opened.SetResult();
        Assert.Null(failure);
    }

    [Fact]
    public void A_file_in_the_place_of_the_folder_is_refused()
    {
        var path = Path.Combine(_folder, "file");
        File.WriteAllText(path, "");
        Assert.StartsWith(
            $"The folder {path} of akka.zab.data-dir cannot be created", Assert.Throws<ConfigurationException>(() => DataFolder.Open(path)).Message);
    }

    [Fact]
    public void A_database_file_is_left_with_a_write_ahead_log_for_whoever_opens_it()
    {
        var path = Path.Combine(_folder, "journal.db");
        var connectionString = SqliteFile.Prepare(path);
        Assert.Equal("wal", Ask(connectionString, "PRAGMA journal_mode"));
        Assert.Equal("2", Ask(connectionString, "PRAGMA synchronous"));
        SqliteFile.Prepare(path);
    }

    [Fact]
    [Trait("Tier", "System")] // Windows does not delete an open database.
    public void A_database_file_that_was_deleted_while_the_process_ran_on_is_a_new_one()
    {
        var path = Path.Combine(_folder, "journal.db");
        Ask(SqliteFile.Prepare(path), "CREATE TABLE journal (message BLOB); SELECT 1");
        File.Delete(path);

        var connectionString = SqliteFile.Prepare(path);

        Assert.Equal("0", Ask(connectionString, "SELECT count(*) FROM sqlite_master"));
    }

    [Fact]
    public void A_file_that_is_no_database_is_refused()
    {
        var path = Path.Combine(_folder, "journal.db");
        File.WriteAllText(path, string.Join(' ', Enumerable.Repeat("This is no database.", 100)));
        Assert.StartsWith(
            $"The file {path} cannot be used as a SQLite database",
            Assert.Throws<ConfigurationException>(() => SqliteFile.Prepare(path)).Message);
    }

    [Theory]
    [InlineData("journal.db", "zab-1", 1, null)]
    [InlineData("journal.db", "zab-1", 2, 1)]
    [InlineData("journal.db", "zab-12", 1, 12)]
    [InlineData("journal.db", "zab-1", 12, 1)]
    [InlineData("snapshots.db", "zab-1-snapshot-newest", 1, null)]
    [InlineData("snapshots.db", "zab-1-snapshot-7", 12, 1)]
    public void A_folder_with_the_data_of_another_server_alone_is_refused(string file, string row, int server, int? owner)
    {
        var path = Path.Combine(_folder, file);
        var connectionString = SqliteFile.Prepare(path);
        DataOwner.Verify(path, server);
        Ask(connectionString, "CREATE TABLE mine (persistence_id TEXT, sequence_number INTEGER); SELECT 1");
        DataOwner.Verify(path, server);
        Insert(connectionString, row);
        if (owner is null)
        {
            DataOwner.Verify(path, server);
            return;
        }

        // SQLite resolves links, and a Mac's temporary folder is behind one.
        Assert.Equal(
            $"The file {RealPath.Of(path)} holds the data of server {owner}, but akka.zab.server-id is {server}. "
                + "Correct that setting, or move the data folder away if this server is to start without data.",
            Assert.Throws<ConfigurationException>(() => DataOwner.Verify(path, server)).Message);
        Insert(connectionString, DataOwner.PersistenceId(server));
        DataOwner.Verify(path, server);
    }

    private static void Insert(string connectionString, string persistenceId) =>
        Ask(connectionString, $"INSERT INTO mine VALUES ('{persistenceId}', 1); SELECT 1");

    private static string Ask(string connectionString, string pragma)
    {
        using var connection = new SqliteConnection(connectionString);
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = pragma;
        return command.ExecuteScalar()!.ToString()!;
    }
}
