using System.Collections.Immutable;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Zab.Hosting;
using Akka.Zab.Journal;

namespace Akka.Zab.Tests.Journal;

/// <summary>Which plug-in writes the journal: the member's own, or Akka.Persistence.Sql's.</summary>
public enum PlugIn
{
    Own,
    Sql,
}

/// <summary>A journal in a temporary SQLite file, driven with the messages of a persistent actor.</summary>
public abstract class JournalTestKit : IDisposable
{
    protected const string Id = "zab-1";
    protected const int Instance = 7;

    protected string Folder { get; } = Directory.CreateTempSubdirectory("zab-journal-").FullName;

    protected string DataSource => $"Data Source={Path.Combine(Folder, "journal.db")};Pooling=False";

    public void Dispose()
    {
        DatabaseFolder.Delete(Folder);
        GC.SuppressFinalize(this);
    }

    /// <summary>Creates the file as a new server does in its data folder.</summary>
    protected void CreateExclusiveFile()
    {
        using var journal = Open(PlugIn.Own, $"{JournalTable.ExclusiveKey} = on");
        journal.Read();
    }

    /// <summary>An actor system whose journal is written by one of the plug-ins.</summary>
    private protected RunningJournal Open(PlugIn plugIn, string more = "")
    {
        var name = plugIn == PlugIn.Own
            ? typeof(SqliteJournal).AssemblyQualifiedName
            : "Akka.Persistence.Sql.Journal.SqlWriteJournal, Akka.Persistence.Sql";
        return new RunningJournal(ConfigurationFactory.ParseString(
            $$"""
            akka.loglevel = WARNING
            akka.stdout-loglevel = OFF
            akka.actor.serialization-bindings { "{{typeof(Unknown).AssemblyQualifiedName}}" = zab-history }
            akka.zab.journal {
              class = "{{name}}"
              connection-string = "{{SqliteFile.Prepare(Path.Combine(Folder, "journal.db")).Escaped()}}"
              {{more}}
            }
            """).WithFallback(ZabSettings.Reference));
    }

    /// <inheritdoc cref="SqliteRows.Of"/>
    protected IReadOnlyList<string> Ask(string sql) => SqliteRows.Of(DataSource, sql);

    /// <summary>An event that is bound to the history's serializer, which has no format for it.</summary>
    private protected sealed record Unknown;
}

/// <summary>The test is the persistent actor.</summary>
internal sealed class RunningJournal(Config config) : ActorTest(config)
{
    public IActorRef Journal => Persistence.Persistence.Instance.Apply(Sys).JournalFor("akka.zab.journal");

    /// <summary>Sends events as <c>PersistAll</c> does: all of one call together.</summary>
    public void Send(long first, params object[] events) => Send([Atomic(first, events)]);

    public void Send(params IPersistentEnvelope[] envelopes) =>
        Journal.Tell(new WriteMessages(envelopes, TestActor, 7), TestActor);

    public static AtomicWrite Atomic(long first, params object[] events) => new(
        events.Select((e, i) => (IPersistentRepresentation)new Persistent(e, first + i, "zab-1")).ToImmutableList());

    /// <summary>Writes, and expects that it succeeds.</summary>
    public void Write(long first, params object[] events)
    {
        Send(first, events);
        ExpectMsg<WriteMessagesSuccessful>();
        for (var i = 0; i < events.Length; i++)
            Assert.Equal(first + i, ExpectMsg<WriteMessageSuccess>().Persistent.SequenceNr);
    }

    public void Delete(long to)
    {
        Journal.Tell(new DeleteMessagesTo("zab-1", to, TestActor), TestActor);
        Assert.Equal(to, ExpectMsg<DeleteMessagesSuccess>().ToSequenceNr);
    }

    /// <summary>Replays as a persistent actor does at its start; returns the events and the highest sequence number.</summary>
    public (IReadOnlyList<IPersistentRepresentation> Events, long Highest) Read(
        long from = 1, long to = long.MaxValue, long max = long.MaxValue)
    {
        Journal.Tell(new ReplayMessages(from, to, max, "zab-1", TestActor), TestActor);
        var events = new List<IPersistentRepresentation>();
        while (true)
        {
            switch (ExpectMsg<object>())
            {
                case ReplayedMessage replayed:
                    events.Add(replayed.Persistent);
                    break;
                case RecoverySuccess success:
                    return (events, success.HighestSequenceNr);
                case var other:
                    throw new InvalidOperationException($"{other}");
            }
        }
    }
}

/// <summary>The test is run with each plug-in.</summary>
public sealed class CombinatorialPlugInsAttribute : Xunit.Sdk.DataAttribute
{
    public override IEnumerable<object[]> GetData(System.Reflection.MethodInfo testMethod) =>
        Enum.GetValues<PlugIn>().Select(plugIn => new object[] { plugIn });
}
