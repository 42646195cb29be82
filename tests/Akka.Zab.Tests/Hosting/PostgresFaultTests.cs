using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence;
using Akka.Zab.Client;
using Akka.Zab.History;
using Akka.Zab.Hosting;
using Akka.Zab.Offline;
using Akka.Zab.Protocol;
using Akka.Zab.Tests.Journal;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Tests.Hosting;

/// <summary>Failovers, maintenance, and a second writer.</summary>
[Trait("Tier", "System")]
public sealed class PostgresFaultTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>, IAsyncLifetime
{
    private const string Disconnect =
        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE pid <> pg_backend_pid() AND datname IS NOT NULL";

    private static readonly TimeSpan Quick = TimeSpan.FromMilliseconds(10);

    private readonly string folder = Directory.CreateTempSubdirectory("zab-").FullName;
    private readonly string database = postgres.CreateDatabase();
    private ActorSystem? system;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        if (system is not null) await system.Terminate();
        Directory.Delete(folder, recursive: true);
    }

    [PostgresFact]
    public async Task A_single_server_acknowledges_nothing_after_a_failover_that_loses_rows()
    {
        var member = await RestartAsync();
        var client = await ZabClient.ConnectAsync(system!, []);
        await client.CreateAsync("/kept", []);
        postgres.Server.StartStandby();
        postgres.Server.StopStandby();
        await client.CreateAsync("/lost", []);
        postgres.Server.FailOver();

        var later = client.CreateAsync("/later", []);

        Assert.Contains("has lost row", await member.WhenStopped.WaitAsync(Hang.Limit));
        Assert.True(member.StorageFailure!.HasLostRows);
        Assert.False(later.IsCompletedSuccessfully);
        await AssertOnlyBeginContinuesAsync("had acknowledged row");
    }

    [PostgresFact]
    public async Task A_single_server_does_not_start_on_a_hole()
    {
        await RestartAsync();
        await using (var client = await ZabClient.ConnectAsync(system!, []))
        {
            foreach (var path in new[] { "/kept", "/lost", "/later" })
                await client.CreateAsync(path, []);
        }

        Sql("DELETE FROM journal WHERE position('/lost' IN message) > 0");

        await AssertOnlyBeginContinuesAsync("of the journal is missing");
    }

    [PostgresFact]
    public void A_write_outlasts_any_error_on_new_connections()
    {
        using var journal = new RunningJournal(Settings());
        var (log, row) = (journal.CreateTestProbe(), 1);
        journal.Sys.EventStream.Subscribe(log, typeof(Warning));
        journal.Write(row, new EpochAccepted(1));
        using var admin = PostgresDatabase.Open(ZabSettings.Read(Settings()).Journal);
        var alter = $"ALTER DATABASE {admin.Database}";

        // A connection keeps this setting, as it would keep a former primary.
        Outlast("read-only", $"{alter} SET default_transaction_read_only = on", "SELECT 1", $"{alter} RESET ALL");
        Outlast("timeout", $"{alter} SET statement_timeout = 100", "BEGIN; LOCK journal", $"{alter} RESET ALL; COMMIT");
        Outlast("not exist", "ALTER TABLE journal RENAME TO old", "SELECT 1", "ALTER TABLE old RENAME TO journal");

        void Outlast(string error, string change, string begin, string end)
        {
            Array.ForEach([change, Disconnect, begin], sql => admin.Query(sql));
            journal.Send(++row, new EpochAccepted(row));
            log.FishForMessage(warning => $"{warning}".Contains(error), Hang.Limit);
            admin.Query(end);
            journal.ExpectMsg<WriteMessagesSuccessful>(Hang.Limit);
            journal.ExpectMsg<WriteMessageSuccess>(Hang.Limit);
        }
    }

    [PostgresFact]
    public void A_snapshot_fails_if_an_earlier_part_is_lost()
    {
        using var kit = new RunningJournal(Settings());
        var store = Persistence.Persistence.Instance.Apply(kit.Sys).SnapshotStoreFor("akka.zab.snapshots");
        foreach (var next in new[] { "parts", "hint" })
        {
            Assert.IsType<SaveSnapshotSuccess>(Save("parts", 1));
            Sql("DELETE FROM snapshot");
            Assert.IsType<LostRowsException>(Assert.IsType<SaveSnapshotFailure>(Save(next, 2)).Cause);
        }

        object Save(string id, int row)
        {
            var part = new SnapshotPart(new byte[1]);
            store.Tell(new SaveSnapshot(new(id, row, DateTime.UnixEpoch), part), kit.TestActor);
            return kit.ExpectMsg<object>(Hang.Limit);
        }
    }

    [PostgresFact]
    public async Task A_journal_has_one_writer_whatever_its_data_folder()
    {
        await (await RestartAsync()).WhenServingAsync().WaitAsync(Hang.Limit);
        var elsewhere = $"data-dir = \"{folder}/new\"";

        var refusal = await Assert.ThrowsAsync<ConfigurationException>(() => StoredData.OpenAsync(Settings(elsewhere)));

        Assert.Contains("is in use by another server", refusal.Message);
        Lock("server-id = 2", Quick).Dispose();
        Lock("journal.default.journal.table-name = other", Quick).Dispose();
        await (await RestartAsync()).WhenServingAsync().WaitAsync(Hang.Limit);
    }

    [PostgresFact]
    public void Only_its_own_ensemble_replaces_a_silent_writer()
    {
        using var silent = Lock("name = production", TimeSpan.FromDays(1));

        var refusal = Assert.Throws<ConfigurationException>(() => Lock("name = test", Quick));
        Assert.Contains("akka.zab.name", refusal.Message);
        Lock("name = production", Quick).Dispose();
    }

    [PostgresFact]
    public void A_lock_is_certain_for_three_heartbeats()
    {
        var (clock, heartbeat) = (new FakeTimeProvider(), TimeSpan.FromDays(1));
        using var held = Lock("", heartbeat, clock);

        clock.Advance(heartbeat * 3 - Quick);
        Assert.True(held.IsCertain);
        clock.Advance(Quick);
        Assert.False(held.IsCertain);
    }

    [PostgresFact]
    public async Task Commits_reuse_their_prepared_statements_without_a_reset() =>
        Assert.Equal(["2 prepared, seqscan off"], await DescribeCommitsAsync(""));

    [PgBouncerFact]
    public async Task Commits_leave_no_state_on_the_connections_of_a_pooler()
    {
        using var pooler = new PgBouncer(postgres.Server);

        Assert.Equal(["0 prepared, seqscan on"], await DescribeCommitsAsync(Behind(pooler)));
    }

    [PgBouncerFact]
    public async Task A_pooler_can_pause_and_the_journal_keeps_its_writer()
    {
        using var pooler = new PgBouncer(postgres.Server);
        var member = await RestartAsync(Behind(pooler));
        await using var client = await ZabClient.ConnectAsync(system!, []);

        pooler.Run("PAUSE");
        await Poll.UntilAsync(() => !member.Stores.IsOnlyWriter(), Hang.Limit);
        pooler.Run("RESUME");

        await Poll.UntilAsync(member.Stores.IsOnlyWriter, Hang.Limit);
        var refusal = Assert.Throws<ConfigurationException>(() => Lock(Behind(pooler), TimeSpan.FromSeconds(1)));
        Assert.Contains("is in use by another server", refusal.Message);
        await client.CreateAsync("/after", []);
    }

    [PgBouncerFact]
    public async Task A_holder_that_is_cut_off_does_not_block_its_pooler()
    {
        using var pooler = new PgBouncer(postgres.Server);
        using var proxy = new LosingProxy(pooler.Port);
        using var held = Lock($"journal.connection-string = \"{database};Port={proxy.Port}\"", Quick * 20);

        proxy.Dispose();
        proxy.Silence();

        pooler.Run("PAUSE");
        await Poll.UntilAsync(() => !held.IsCertain, Hang.Limit);
    }

    [PgBouncerFact]
    public async Task A_holder_notices_a_lock_that_was_taken_while_its_pooler_was_paused()
    {
        using var pooler = new PgBouncer(postgres.Server);
        using var former = Lock(Behind(pooler), Quick * 20);
        pooler.Run("PAUSE");
        using var successor = Lock("name = other", Quick);

        pooler.Run("RESUME");

        Assert.Contains("is in use by another server", await former.Lost.WaitAsync(Hang.Limit));
    }

    [PostgresFact]
    public async Task A_member_stops_when_another_process_has_taken_its_lock()
    {
        var member = await RestartAsync();
        using var other = PostgresDatabase.Open(member.Settings.Journal);

        other.Query("""
            SELECT pg_terminate_backend(pid), pg_advisory_lock((classid::bigint << 32) | objid::bigint)::text
            FROM pg_locks JOIN pg_stat_activity USING (pid) WHERE application_name LIKE 'zab-1 of%'
              AND locktype = 'advisory' AND datname = current_database()
            """);

        Assert.Contains("is in use by another server", await member.WhenStopped.WaitAsync(Hang.Limit));
    }

    [PostgresFact]
    public async Task A_single_server_answers_no_sync_while_it_may_have_been_replaced()
    {
        var member = await RestartAsync();
        await using var client = await ZabClient.ConnectAsync(system!, []);
        using var timeout = new CancellationTokenSource(Hang.Limit);
        postgres.Server.Stop();
        await Poll.UntilAsync(() => !member.Stores.IsOnlyWriter(), Hang.Limit);

        var sync = client.SyncAsync(timeout.Token);

        var peer = (await member.Actors).Peer;
        await Poll.ForAsync(
            () => peer.Ask<PeerStatus>(new GetPeerStatus(), Hang.Limit),
            status => sync.IsCompleted || status.PendingSyncs > 0, Hang.Limit);
        var wasAnswered = sync.IsCompleted;
        postgres.Server.Restart();
        Assert.False(wasAnswered);
        await sync;
    }

    [PostgresFact]
    public void Members_that_share_the_database_are_found()
    {
        Sql("CREATE TABLE journal AS SELECT unnest(ARRAY['zab-1', 'zab-3', 'zab-9']) AS persistence_id");
        var members = string.Join(',', "123".Select(id => $"{{ id = {id}, address = \"127.0.0.1:405{id}\" }}"));
        var config = Settings($"members = [{members}]");

        Assert.Equal([3], PostgresDatabase.FindOtherMembers(ZabSettings.Read(config), config));
    }

    private async Task AssertOnlyBeginContinuesAsync(string damage)
    {
        Assert.Contains(damage, await (await RestartAsync()).WhenStopped.WaitAsync(Hang.Limit));
        await system!.Terminate();
        await using (var stored = await StoredData.OpenAsync(Settings()))
            await stored.BeginAsync(new Jump());
        await RestartAsync();
        await using var client = await ZabClient.ConnectAsync(system, []);
        Assert.NotNull(await client.ExistsAsync("/kept"));
        Assert.Null(await client.ExistsAsync("/later"));
    }

    /// <summary>Returns the distinct states of the database sessions in which ten writes were committed.</summary>
    private async Task<IReadOnlyList<string>> DescribeCommitsAsync(string settings)
    {
        await RestartAsync(settings);
        await using var client = await ZabClient.ConnectAsync(system!, []);
        Sql("""
            CREATE TABLE seen (state text);
            CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
              INSERT INTO seen SELECT count(*) || ' prepared, seqscan ' || current_setting('enable_seqscan')
                FROM pg_prepared_statements;
              RETURN NULL;
            END $$;
            CREATE TRIGGER note AFTER INSERT ON journal EXECUTE FUNCTION note();
            """);
        for (var i = 0; i < 10; i++) await client.CreateAsync($"/{i}", []);
        return SharedPostgres.Rows(database, "SELECT DISTINCT state FROM seen");
    }

    private async Task<Zab> RestartAsync(string more = "")
    {
        if (system is not null) await system.Terminate();
        return Zab.Get(system = ActorSystem.Create("zab", Settings(more)));
    }

    private JournalLock Lock(string more, TimeSpan heartbeat, TimeProvider? clock = null) =>
        JournalLock.Acquire(ZabSettings.Read(Settings(more)), Settings(more), heartbeat, clock)!;

    private string Behind(PgBouncer pooler) => $"journal.connection-string = \"{pooler.Redirect(database)}\"";

    private void Sql(string sql) => SharedPostgres.Rows(database, sql);

    private Config Settings(string more = "") => ConfigurationFactory.ParseString($$"""
        akka.loglevel = WARNING
        akka.zab {
          data-dir = "{{folder}}"
          journal { provider-name = "PostgreSQL.15", connection-string = "{{database}}" }
          snapshots { provider-name = "PostgreSQL.15", connection-string = "{{database}}" }
          {{more}}
        }
        """).WithFallback(ZabSettings.Reference);
}
