using System.Threading.Channels;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Sql;
using Akka.Zab.Client.Leadership;

namespace Akka.Zab.Examples;

/// <summary>A leader that stores its events with Akka.Persistence.Sql, configured as the manual says.</summary>
[Trait("Tier", "System")]
public sealed class PersistentLeader(Ensembles ensembles) : Example(ensembles), IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("zab-ledger-");
    private readonly Channel<IActorRef> _recovered = Channel.CreateUnbounded<IActorRef>();

    private static string ManualSetting => File.ReadLines(Path.Combine(Repository.Folder, "src/docs/develop/akka.md"))
        .Single(line => line.StartsWith("akka.persistence.journal.sql.", StringComparison.Ordinal));

    private sealed class Ledger : ReceivePersistentActor
    {
        public Ledger(ChannelWriter<IActorRef> recovered)
        {
            var entries = "";
            Recover<string>(entry => entries += entry);
            Recover<RecoveryCompleted>(_ => recovered.TryWrite(Self));
            Command<string>(entry => Persist(entry, _ => Sender.Tell(entries += entry)));
        }

        public override string PersistenceId => "ledger";
    }

    [Fact]
    public async Task All_events_are_recovered_after_leadership_returns_to_a_process()
    {
        await using var sessions = Sessions(Via.Wire);
        using ActorSystem first = Node(), second = Node();
        var entries = "";

        foreach (var (node, entry) in new[] { (first, "a"), (second, "b"), (first, "c"), (second, "d") })
        {
            var manager = node.ActorOf(ZabLeadership.Props(sessions, "/leaders/ledger", _ => LedgerProps()));
            entries = await (await _recovered.Reader.ReadAsync(ct)).Ask<string>(entry, ct);
            node.Stop(manager);
        }

        Assert.Equal("abcd", entries);
        await Task.WhenAll(first.Terminate(), second.Terminate());
    }

    [Fact]
    public async Task The_unique_index_stops_the_second_writer_of_a_sequence_number()
    {
        using ActorSystem first = Node(), second = Node();
        var (stale, current) = (await RecoverAsync(first), await RecoverAsync(second));
        await current.Ask<string>("a", ct);

        stale.Tell("x");

        Assert.True(await stale.WatchAsync(ct));
        Assert.Equal("ab", await (await RecoverAsync(first)).Ask<string>("b", ct));
        await Task.WhenAll(first.Terminate(), second.Terminate());
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private Props LedgerProps() => Props.Create(() => new Ledger(_recovered.Writer));

    private ValueTask<IActorRef> RecoverAsync(ActorSystem node)
    {
        node.ActorOf(LedgerProps());
        return _recovered.Reader.ReadAsync(ct);
    }

    private ActorSystem Node() => ActorSystem.Create("app", ConfigurationFactory.ParseString($$"""
        akka.persistence {
          snapshot-store.plugin = akka.persistence.no-snapshot-store
          journal.plugin = akka.persistence.journal.sql
          journal.sql.provider-name = "SQLite.MS"
          journal.sql.connection-string = "Data Source={{Path.Combine(_folder.FullName, "app.db").Escaped()}}"
        }
        {{ManualSetting}}
        """).WithFallback(SqlPersistence.DefaultConfiguration));
}
