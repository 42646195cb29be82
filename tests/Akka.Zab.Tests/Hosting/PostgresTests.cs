using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Client;
using Akka.Zab.Hosting;
using Akka.Zab.Journal;
using Npgsql;

namespace Akka.Zab.Tests.Hosting;

/// <summary>A fact that needs PostgreSQL.</summary>
public sealed class PostgresFactAttribute : FactAttribute
{
    public PostgresFactAttribute()
    {
        if (PostgresServer.Programs is null) Skip = "PostgreSQL is not installed in /usr/lib/postgresql.";
    }
}

/// <summary>A fact that needs PostgreSQL and PgBouncer.</summary>
public sealed class PgBouncerFactAttribute : FactAttribute
{
    public PgBouncerFactAttribute()
    {
        if (!PgBouncer.IsInstalled) Skip = "PostgreSQL or /usr/sbin/pgbouncer is not installed.";
    }
}

/// <summary>A member whose journal and snapshots are in PostgreSQL.</summary>
[Trait("Tier", "System")]
public sealed class PostgresTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private readonly string _folder = Directory.CreateTempSubdirectory("zab-").FullName;
    private readonly Lazy<PostgresServer> _server = new(PostgresServer.Start);

    public void Dispose()
    {
        if (_server.IsValueCreated) _server.Value.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [PostgresFact]
    public async Task What_a_member_acknowledged_is_in_the_database_and_survives_it()
    {
        var system = Start();
        await using (var client = await ZabClient.ConnectAsync(system, [])) await client.CreateAsync("/a", [1, 2]);
        await system.Terminate().WaitAsync(Patience);
        Assert.Equal(
            ["folder-id", "high-water-mark", "lock", "ran-alone"],
            Directory.GetFiles(_folder).Select(Path.GetFileNameWithoutExtension).Order());

        system = Start();
        await using (var client = await ZabClient.ConnectAsync(system, []))
            Assert.Equal([1, 2], (await client.GetDataAsync("/a")).Data!);
        await system.Terminate().WaitAsync(Patience);
    }

    /// <summary>As by a restart or by a firewall: the next write finds out, on a connection that was kept.</summary>
    [PostgresFact]
    public async Task Connections_that_the_database_closed_cost_no_write()
    {
        var system = Start(pooling: true);
        await using var client = await ZabClient.ConnectAsync(system, []);
        await client.CreateAsync("/a", [1]);
        Ask("SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE pid <> pg_backend_pid()");

        await client.SetDataAsync("/a", [2]).WaitAsync(Patience);

        Assert.Equal([2], (await client.GetDataAsync("/a")).Data!);
        await system.Terminate().WaitAsync(Patience);
    }

    /// <summary>
    /// The client may learn that its connection was lost, as from any server that cannot write; the member never ends.
    /// </summary>
    [PostgresFact]
    public async Task A_member_waits_for_a_database_that_is_away_and_goes_on()
    {
        var system = Start(pooling: true);
        await using var client = await ZabClient.ConnectAsync(system, []);
        await client.CreateAsync("/a", [1]);
        _server.Value.Stop();
        var write = client.SetDataAsync("/a", [2]);
        await Task.WhenAny(write, Task.Delay(TimeSpan.FromSeconds(3)));
        Assert.False(write.IsCompletedSuccessfully);

        _server.Value.Restart();

        try
        {
            await write.WaitAsync(Patience);
        }
        catch (ConnectionLossException)
        {
            await Zab.Get(system).WhenServingAsync().WaitAsync(Patience);
        }

        await using (var another = await ZabClient.ConnectAsync(system, []))
        {
            await another.SetDataAsync("/a", [3]).WaitAsync(Patience);
            Assert.Equal([3], (await another.GetDataAsync("/a")).Data!);
        }

        Assert.False(Zab.Get(system).WhenStopped.IsCompleted);
        await system.Terminate().WaitAsync(Patience);
    }

    [PostgresFact]
    public void A_database_that_could_lose_an_acknowledged_write_is_refused()
    {
        Assert.Equal("on", Ask("SHOW fsync"));
        Ask("ALTER DATABASE postgres SET synchronous_commit = off");
        Assert.Equal(
            "The PostgreSQL database of akka.zab.journal.connection-string runs with synchronous_commit = off: " +
            "an acknowledged write could be lost.",
            Assert.Throws<ConfigurationException>(() => Start()).Message);
        Ask("ALTER DATABASE postgres RESET synchronous_commit");
        Ask("ALTER SYSTEM SET fsync = off");
        _server.Value.Restart();
        Assert.Contains("runs with fsync = off", Assert.Throws<ConfigurationException>(() => Start()).Message);
    }

    [PostgresFact]
    public void A_database_that_cannot_be_reached_is_refused_with_a_sentence_that_keeps_the_password_to_itself()
    {
        var refusal = Assert.Throws<ConfigurationException>(() => Start("Database=absent;Password=secret"));
        Assert.Equal(
            "The PostgreSQL database of akka.zab.journal.connection-string cannot be used: " +
            "database \"absent\" does not exist",
            refusal.Message);
        Assert.False(DatabaseLoss.IsTransient(refusal));
        refusal = Assert.Throws<ConfigurationException>(() => Start("Port=1;Password=secret"));
        Assert.StartsWith("The PostgreSQL database of akka.zab.journal.connection-string cannot be used", refusal.Message);
        Assert.DoesNotContain("secret", refusal.Message);
        // So the program tries again, if the database goes away while it starts.
        Assert.True(DatabaseLoss.IsTransient(refusal));
    }

    [PostgresFact]
    public async Task A_server_that_starts_while_the_database_is_away_waits_for_it()
    {
        var settings = ZabSettings.Read(Configuration());
        _server.Value.Stop();
        var said = new TaskCompletionSource<string>();
        var waiting = MemberStores.OpenAsync(
            settings, Configuration(), line => said.TrySetResult(line), CancellationToken.None);
        Assert.Contains("akka.zab.journal.connection-string cannot be used", await said.Task.WaitAsync(Patience));
        Assert.DoesNotContain("disk", await said.Task);
        Assert.False(waiting.IsCompleted);

        _server.Value.Restart();

        using var stores = await waiting.WaitAsync(Patience);
        Assert.NotNull(stores.Folder.JournalLock);
    }

    [PostgresFact]
    public void The_unmodified_journal_gets_a_warning_if_there_is_a_synchronous_standby()
    {
        var journal = ZabSettings.Read(Configuration()).Journal;
        Config stock =
            "akka.zab.journal.class = \"Akka.Persistence.Sql.Journal.SqlWriteJournal, Akka.Persistence.Sql\"";
        Assert.DoesNotContain("standby", PostgresDatabase.FindUnmodifiedPlugIn(journal, isJournal: true, stock));
        Assert.Null(PostgresDatabase.FindUnmodifiedPlugIn(journal, isJournal: false, stock));
        Ask("ALTER SYSTEM SET synchronous_standby_names = 'absent'");
        _server.Value.Restart();

        Assert.Contains("standby", PostgresDatabase.FindUnmodifiedPlugIn(journal, isJournal: true, stock));
        Assert.Contains("standby", PostgresDatabase.FindUnmodifiedPlugIn(journal, isJournal: false, stock));
        Assert.Null(PostgresDatabase.FindUnmodifiedPlugIn(journal, isJournal: true, ZabSettings.Reference));
    }

    private ActorSystem Start(string more = "", bool pooling = false) =>
        ActorSystem.Create("zab", Configuration(more, pooling));

    private Config Configuration(string more = "", bool pooling = false)
    {
        var store = $$"""
            provider-name = "PostgreSQL.15"
            connection-string = "{{_server.Value.ConnectionString("postgres")}};Pooling={{pooling}};{{more}}"
            """;
        return ConfigurationFactory.ParseString(
            $$"""
              akka.loglevel = WARNING
              akka.extensions = ["Akka.Zab.ZabExtensionProvider, Akka.Zab"]
              akka.zab.data-dir = "{{_folder}}"
              akka.zab.journal { {{store}} }
              akka.zab.snapshots { {{store}} }
              """);
    }

    private string? Ask(string sql)
    {
        using var connection = new NpgsqlConnection(_server.Value.ConnectionString("postgres"));
        connection.Open();
        using var command = new NpgsqlCommand(sql, connection);
        return command.ExecuteScalar()?.ToString();
    }
}
