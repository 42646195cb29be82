using System.Collections.Immutable;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Zab.History;

namespace Akka.Zab.Tests.Journal;

/// <summary>The journal contract of Akka.Persistence, and our rule of consecutive rows, for every store.</summary>
[Trait("Tier", "System")]
public sealed class JournalContractTests(SharedPostgres postgres) : JournalTestKit, IClassFixture<SharedPostgres>
{
    private string? database;

    public enum Store
    {
        Unmodified,
        Sqlite,
        ExclusiveSqlite,
        SqlOnSqlite,
        Postgres,
        PgBouncer,
    }

    public static TheoryData<Store> Stores => [Store.Unmodified, .. Installed];

    public static TheoryData<Store> OwnStores => [.. Installed];

    private static Store[] Installed =>
        Enum.GetValues<Store>()[1..^(PostgresServer.Programs is null ? 2 : PgBouncer.IsInstalled ? 0 : 1)];

    public static TheoryData<Store> SqlStores => [.. Installed.Where(store => store >= Store.SqlOnSqlite)];

    /// <summary>The lost rows may include the record of the snapshot that made the first ones obsolete.</summary>
    [Theory, MemberData(nameof(SqlStores))]
    public void Nothing_is_deleted_after_the_database_went_back(Store store)
    {
        using var journal = Open(store);
        journal.Write(1, new EpochAccepted(1), new EpochAccepted(2), new EpochAccepted(3));
        Rows("DELETE FROM journal WHERE sequence_number = 3");

        journal.Journal.Tell(new DeleteMessagesTo(Id, 2, journal.TestActor));

        Assert.IsType<LostRowsException>(journal.ExpectMsg<DeleteMessagesFailure>().Cause);
        Assert.Equal([1L, 2], journal.Read().Events.Select(e => e.SequenceNr));
    }

    [Theory, MemberData(nameof(OwnStores))]
    public void Nothing_is_appended_after_a_missing_row(Store store)
    {
        using var journal = Open(store);
        journal.Write(1, [.. Enumerable.Range(1, 200).Select(i => new EpochAccepted(i))]);
        Rows("DELETE FROM journal WHERE sequence_number = 200");

        journal.Send(201, [.. Enumerable.Range(201, 100).Select(i => new EpochAccepted(i))]);

        Assert.IsType<LostRowsException>(journal.ExpectMsg<WriteMessagesFailed>().Cause);
        Assert.Equal(["199,199"], Rows("SELECT count(*), max(sequence_number) FROM journal"));
    }

    [Theory, MemberData(nameof(OwnStores))]
    public void A_rejected_event_leaves_no_hole(Store store)
    {
        using var journal = Open(store);
        journal.Write(1, new EpochAccepted(1));

        journal.Send(
            RunningJournal.Atomic(2, new EpochAccepted(2)), RunningJournal.Atomic(3, new Unknown()),
            RunningJournal.Atomic(4, new EpochAccepted(4)));

        journal.ExpectMsg<WriteMessagesFailed>();
        Assert.Equal(["1"], Rows("SELECT sequence_number FROM journal"));
    }

    [Theory, MemberData(nameof(Stores))]
    public void Events_are_read_in_their_order_as_they_were_written(Store store)
    {
        using (var journal = Open(store))
        {
            journal.Write(1, new EpochAccepted(1));
            journal.Write(2, new EpochEstablished(1), new HistoryTruncated(5), new EpochAccepted(2));
        }

        using var again = Open(store);
        var (events, highest) = again.Read();
        Assert.Equal(4, highest);
        Assert.Equal(
            [(1L, new EpochAccepted(1)), (2, new EpochEstablished(1)), (3, new HistoryTruncated(5)), (4, new EpochAccepted(2))],
            events.Select(e => (e.SequenceNr, (HistoryEvent)e.Payload)));
        Assert.Equal([2L, 3], again.Read(from: 2, to: 3).Events.Select(e => e.SequenceNr));
        Assert.Equal([2L], again.Read(from: 2, max: 1).Events.Select(e => e.SequenceNr));
        Assert.Empty(again.Read(from: 5).Events);
    }

    [Theory, MemberData(nameof(Stores))]
    public void Deleted_events_are_gone_and_their_numbers_are_not_reused(Store store)
    {
        using (var journal = Open(store))
        {
            for (var i = 1; i <= 5; i++)
                journal.Write(i, new EpochAccepted(i));
            journal.Delete(3);
            Assert.Equal([4L, 5], journal.Read().Events.Select(e => e.SequenceNr));
            journal.Delete(5);
            journal.Delete(5);
        }

        using var again = Open(store);
        Assert.Empty(again.Read().Events);
        Assert.Equal(5, again.Read().Highest);
    }

    [Theory, MemberData(nameof(Stores))]
    public void Another_actors_events_are_left_alone(Store store)
    {
        using var journal = Open(store);
        journal.Write(1, new EpochAccepted(1));
        journal.Send(new AtomicWrite(ImmutableList.Create<IPersistentRepresentation>(
            new Persistent(new EpochAccepted(9), 1, "zab-10"))));
        journal.ExpectMsg<WriteMessagesSuccessful>();
        journal.ExpectMsg<WriteMessageSuccess>();

        journal.Delete(long.MaxValue);

        Assert.Equal(["zab-1,1,1", "zab-10,1,0"], Rows(
            "SELECT persistence_id, sequence_number, CAST(deleted AS int) FROM journal ORDER BY persistence_id"));
    }

    /// <summary>A duplicate sequence number fails the write, and the writer stops because it cannot know what is stored.</summary>
    [Theory, MemberData(nameof(Stores))]
    public void A_write_that_fails_is_a_failure_of_every_event_in_it_and_stores_none(Store store)
    {
        using var journal = Open(store);
        journal.Write(1, new EpochAccepted(1), new EpochAccepted(2));
        Rows("DELETE FROM journal WHERE sequence_number = 1");

        journal.Send(RunningJournal.Atomic(1, new EpochAccepted(1), new EpochAccepted(2)));

        Assert.Equal(1, journal.ExpectMsg<WriteMessagesFailed>().WriteCount);
        for (var i = 1; i <= 2; i++)
        {
            var failure = journal.ExpectMsg<WriteMessageFailure>();
            Assert.Equal((i, Instance), (failure.Persistent.SequenceNr, failure.ActorInstanceId));
            Assert.Contains("UNIQUE", failure.Cause.Message, StringComparison.OrdinalIgnoreCase);
        }

        Assert.Equal([2L], journal.Read().Events.Select(e => e.SequenceNr));
        journal.Write(3, new EpochAccepted(3));
    }

    /// <summary>An event that cannot be serialized is rejected; the one before it is stored.</summary>
    [Theory, MemberData(nameof(Stores))]
    public void An_event_that_has_no_format_is_rejected(Store store)
    {
        using var journal = Open(store);

        journal.Send(RunningJournal.Atomic(1, new EpochAccepted(1)), RunningJournal.Atomic(2, new Unknown()));

        journal.ExpectMsg<WriteMessagesSuccessful>();
        Assert.Equal(1, journal.ExpectMsg<WriteMessageSuccess>().Persistent.SequenceNr);
        var rejected = journal.ExpectMsg<WriteMessageRejected>();
        Assert.Equal((2, Instance), (rejected.Persistent.SequenceNr, rejected.ActorInstanceId));
        Assert.Contains("There is no format for a Unknown", rejected.Cause.Message);
        Assert.Equal([1L], journal.Read().Events.Select(e => e.SequenceNr));
    }

    [Theory, MemberData(nameof(Stores))]
    public void A_deferred_message_is_returned_in_order_and_is_not_stored(Store store)
    {
        using var journal = Open(store);

        journal.Send(
            RunningJournal.Atomic(1, new EpochAccepted(1)), new Deferred("later", journal.TestActor),
            RunningJournal.Atomic(2, new EpochAccepted(2)));

        journal.ExpectMsg<WriteMessagesSuccessful>();
        Assert.Equal(Instance, journal.ExpectMsg<WriteMessageSuccess>().ActorInstanceId);
        var looped = journal.ExpectMsg<LoopMessageSuccess>();
        Assert.Equal(("later", Instance), (looped.Message, looped.ActorInstanceId));
        Assert.Equal(2, journal.ExpectMsg<WriteMessageSuccess>().Persistent.SequenceNr);
        Assert.Equal(2, journal.Read().Highest);
    }

    [Theory, MemberData(nameof(Stores))]
    public void Tags_and_adapters_are_applied(Store store)
    {
        using var journal = Open(
            store,
            $$"""
            event-adapters.doubler = "{{typeof(Doubler).AssemblyQualifiedName}}"
            event-adapter-bindings { "{{typeof(EpochAccepted).AssemblyQualifiedName}}" = doubler }
            """);

        journal.Write(1, new EpochAccepted(1));

        Assert.Equal([new EpochAccepted(2), new EpochAccepted(2)], journal.Read().Events.Select(e => e.Payload));
        Assert.Equal([";even;"], Rows("SELECT tags FROM journal"));
    }

    private RunningJournal Open(Store store, string more = "")
    {
        if (store == Store.Postgres)
            database ??= postgres.CreateDatabase();
        if (store == Store.PgBouncer)
            database ??= postgres.Pooler.Redirect(postgres.CreateDatabase());
        if (database is not null)
            more += $"\nprovider-name = PostgreSQL.15, connection-string = \"{database}\"";
        if (store >= Store.SqlOnSqlite)
            more += "\nclass = \"Akka.Zab.Journal.SqlJournal, Akka.Zab\"";
        if (store == Store.ExclusiveSqlite)
            CreateExclusiveFile();
        var journal = Open(store is Store.Sqlite or Store.ExclusiveSqlite ? PlugIn.Own : PlugIn.Sql, more);
        // A persistent actor starts with a replay.
        journal.Read();
        return journal;
    }

    private IReadOnlyList<string> Rows(string sql) => database is null ? Ask(sql) : SharedPostgres.Rows(database, sql);

    private sealed record Deferred(object Payload, IActorRef Sender) : IPersistentEnvelope
    {
        public int Size => 1;
    }

    public sealed class Doubler : IEventAdapter
    {
        public string Manifest(object evt) => "";

        public object ToJournal(object evt) =>
            new Tagged(new EpochAccepted(((EpochAccepted)evt).Epoch * 2), ImmutableHashSet.Create("even"));

        public IEventSequence FromJournal(object evt, string manifest) => EventSequence.Create(evt, evt);
    }
}
