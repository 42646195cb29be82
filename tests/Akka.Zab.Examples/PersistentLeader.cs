using System.Threading.Channels;
using Akka.Actor;
using Akka.Configuration;
using Akka.Coordination;
using Akka.Persistence;
using Akka.Persistence.Sql;
using Akka.Zab.Client.Leadership;

namespace Akka.Zab.Examples;

/// <summary>A leader or singleton that stores its events with Akka.Persistence.Sql.</summary>
[Trait("Tier", "System")]
public sealed class PersistentLeader(Ensembles ensembles) : Example(ensembles), IDisposable
{
    private const string Standard = "akka.persistence.journal.sql";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("zab-ledger-");
    private readonly Channel<IActorRef> _recovered = Channel.CreateUnbounded<IActorRef>();

    private sealed class Ledger : ReceivePersistentActor
    {
        public Ledger(ChannelWriter<IActorRef> recovered, string journal)
        {
            JournalPluginId = journal;
            var entries = "";
            Recover<string>(entry => entries += entry);
            Recover<RecoveryCompleted>(_ => recovered.TryWrite(Self));
            Command<string>(entry => Persist(entry, _ => Sender.Tell(entries += entry)));
        }

        public override string PersistenceId => "ledger";
    }

    private sealed class Plain : ReceiveActor
    {
        public Plain(TaskCompletionSource started) => started.TrySetResult();
    }

    private sealed class Office : ReceiveActor
    {
        public Office(ChannelWriter<IActorRef> recovered) =>
            Context.ActorOf(Props.Create(() => new Ledger(recovered, "")));
    }

    /// <summary>Takes a lease as Akka's shard does, and then starts its entity.</summary>
    private sealed class Shard : ReceiveActor
    {
        private readonly Coordination.Lease _lease =
            LeaseProvider.Get(Context.System).GetLease("app-shard-ledgers-1", "zab-lease", Context.Self.Path.Name);

        public Shard(Props entity)
        {
            _lease.Acquire().PipeTo(Self);
            Receive<bool>(_ => Context.ActorOf(entity));
        }

        protected override void PostStop() => _lease.Release();
    }

    [Theory, InlineData("akka.persistence.journal.ledgers", true), InlineData("shop.journals.ledgers", false)]
    public async Task An_entity_recovers_all_events_after_its_lease_returns_to_a_process(string journal, bool isRunning)
    {
        // The entity names its journal, which is not the default one.
        var settings = $$"""
            akka.persistence.journal.plugin = akka.persistence.journal.inmem
            zab-lease {
              lease-class = "Akka.Zab.Client.Coordination.ZabLease, Akka.Zab.Client"
              connect-string = "{{await ConnectStringAsync(Via.Wire)}}"
            }
            """;
        using ActorSystem first = Node(journal, settings), second = Node(journal, settings);
        var (entity, entries) = (Props.Create(() => new Ledger(_recovered.Writer, journal)), "");
        if (isRunning) first.Stop(await RecoverAsync(first, entity));

        foreach (var (node, entry) in new[] { (first, "a"), (second, "b"), (first, "c"), (second, "d"), (first, "e") })
        {
            var shard = node.ActorOf(Props.Create(() => new Shard(entity)), entry);
            entries = await (await _recovered.Reader.ReadAsync(ct)).Ask<string>(entry, ct);
            node.Stop(shard);
            await shard.WatchAsync(ct);
        }

        Assert.Equal("abcde", entries);
        await Task.WhenAll(first.Terminate(), second.Terminate());
    }

    [Theory, InlineData(Standard), InlineData("akka.persistence.journal.ledgers"), InlineData("ledgers")]
    public async Task All_events_are_recovered_after_leadership_returns_to_a_process(string journal)
    {
        await using var sessions = Sessions(Via.Wire);
        using ActorSystem first = Node(journal), second = Node(journal);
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
    public async Task A_leaders_own_child_recovers_all_events_from_a_journal_that_was_already_running()
    {
        await using var sessions = Sessions(Via.Wire);
        using ActorSystem first = Node(), second = Node();
        first.Stop(await RecoverAsync(first));
        second.Stop(await RecoverAsync(second));
        var (office, entries) = (Props.Create(() => new Office(_recovered.Writer)), "");

        foreach (var (node, entry) in new[] { (first, "a"), (second, "b"), (first, "c"), (second, "d") })
        {
            var manager = node.ActorOf(ZabLeadership.Props(sessions, "/leaders/ledger", _ => office));
            entries = await (await _recovered.Reader.ReadAsync(ct)).Ask<string>(entry, ct);
            node.Stop(manager);
        }

        Assert.Equal("abcd", entries);
        await Task.WhenAll(first.Terminate(), second.Terminate());
    }

    [Theory, InlineData("off"), InlineData("fail")]
    public async Task A_mode_that_the_application_has_set_stays(string mode)
    {
        await using var sessions = Sessions(Via.Wire);
        using var node = Node(more: $"{Standard}.replay-filter.mode = {mode}");
        await RecoverAsync(node);

        node.ActorOf(ZabLeadership.Props(sessions, "/leaders/ledger", _ => LedgerProps()));

        await _recovered.Reader.ReadAsync(ct);
        Assert.Equal(mode, node.Settings.Config.GetString($"{Standard}.replay-filter.mode"));
        await node.Terminate();
    }

    [Fact]
    public async Task A_system_without_that_journal_keeps_its_serializers()
    {
        await using var sessions = Sessions(Via.Wire);
        using var node = ActorSystem.Create("app");
        var (serialization, started) = (node.Serialization, new TaskCompletionSource());

        node.ActorOf(ZabLeadership.Props(sessions, "/leaders/plain", _ => Props.Create(() => new Plain(started))));

        await started.Task.WaitAsync(ct);
        Assert.Same(serialization, node.Serialization);
        await node.Terminate();
    }

    [Fact]
    public async Task The_unique_index_stops_the_second_writer_of_a_sequence_number()
    {
        const string Unfiltered = $"{Standard}.replay-filter.mode = off";
        using ActorSystem first = Node(more: Unfiltered), second = Node(more: Unfiltered);
        var (stale, current) = (await RecoverAsync(first), await RecoverAsync(second));
        await current.Ask<string>("a", ct);

        stale.Tell("x");

        Assert.True(await stale.WatchAsync(ct));
        Assert.Equal("ab", await (await RecoverAsync(first)).Ask<string>("b", ct));
        await Task.WhenAll(first.Terminate(), second.Terminate());
    }

    [Fact]
    public async Task A_singleton_stores_every_command_through_a_clean_stop()
    {
        using ActorSystem first = await SingletonNodeAsync(), second = await SingletonNodeAsync();
        ZabSingleton.Start(first, "ledger", _ => LedgerProps());
        await _recovered.Reader.ReadAsync(ct);
        var proxy = ZabSingleton.Start(second, "ledger", _ => LedgerProps());
        await proxy.Ask<string>("a", ct);

        // The commands wait in the stash, which a PoisonPill would overtake.
        var answers = Enumerable.Range(0, 10).Select(digit => proxy.Ask<string>($"{digit}", ct)).ToList();
        await first.Terminate();

        await Task.WhenAll(answers);
        Assert.Equal("a0123456789z", await proxy.Ask<string>("z", ct));
        await second.Terminate();
    }

    [Fact]
    public async Task A_singleton_keeps_its_events_when_it_returns_to_a_process()
    {
        await using var zab = await ConnectAsync(Via.Wire);
        using ActorSystem first = await SingletonNodeAsync(), second = await SingletonNodeAsync();
        foreach (var node in new[] { first, second })
        {
            ZabSingleton.Start(node, "ledger", _ => LedgerProps());
            Persistence.Persistence.Instance.Apply(node).JournalFor(Standard);
        }
        var (entries, systems) = ("", new List<ActorSystem>());

        foreach (var entry in "abcd")
        {
            var instance = await _recovered.Reader.ReadAsync(ct);
            entries = await instance.Ask<string>($"{entry}", ct);
            systems.Add(((ActorRefWithCell)instance).Underlying.System);
            await OneServer.UntilAsync(async () => (await zab.ExistsAsync("/singletons/app/ledger"))?.ChildCount == 2);
            instance.Tell(PoisonPill.Instance);
        }

        Assert.Equal("abcd", entries);
        Assert.Equal([systems[0], systems[1]], systems[2..]);
        await Task.WhenAll(first.Terminate(), second.Terminate());
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private Props LedgerProps() => Props.Create(() => new Ledger(_recovered.Writer, ""));

    private ValueTask<IActorRef> RecoverAsync(ActorSystem node, Props? ledger = null)
    {
        node.ActorOf(ledger ?? LedgerProps());
        return _recovered.Reader.ReadAsync(ct);
    }

    private async Task<ActorSystem> SingletonNodeAsync()
    {
        var parts = (await ConnectStringAsync(Via.Wire)).Split('/');
        return Node(more: $$"""
            {{OneServer.Remoting}}
            akka.zab.client { transport = wire, servers = ["{{parts[0]}}"], chroot = "/{{parts[1]}}" }
            """);
    }

    private ActorSystem Node(string journal = Standard, string more = "") => ActorSystem.Create(
        "app",
        ConfigurationFactory.ParseString($$"""
            akka.persistence.snapshot-store.plugin = akka.persistence.no-snapshot-store
            akka.persistence.journal.plugin = {{journal}}
            {{journal}} {
              class = "Akka.Persistence.Sql.Journal.SqlWriteJournal, Akka.Persistence.Sql"
              plugin-id = {{journal}}
              provider-name = "SQLite.MS"
              connection-string = "Data Source={{Path.Combine(_folder.FullName, "app.db").Escaped()}}"
            }
            {{more}}
            """)
        .WithFallback(SqlPersistence.DefaultConfiguration));
}
