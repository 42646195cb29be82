using System.Reflection;
using Akka.Configuration;
using Akka.Zab.Protocol;

namespace Akka.Zab.Tests.Settings;

public class ZabSettingsTests
{
    [Fact]
    public void Settings_hold_only_values()
    {
        Type[] immutable = [typeof(string), typeof(Actor.Address), typeof(SaslSettings), typeof(ServerSecrets)];
        Assert.Empty(ServicesIn(typeof(ZabSettings)));

        IEnumerable<Type> ServicesIn(Type type) =>
            type.IsValueType || immutable.Contains(type) ? []
            : type.Name.Contains("IReadOnly") ? type.GenericTypeArguments.SelectMany(ServicesIn)
            : type.GetMethod("<Clone>$") is null ? [type]
            : type.GetRuntimeFields().Where(one => !one.IsStatic).SelectMany(one => ServicesIn(one.FieldType));
    }

    [Fact]
    public void Without_any_setting_it_is_a_server_by_itself()
    {
        var settings = ZabSettings.Read(ConfigurationFactory.Empty);
        Assert.Equal(1, settings.ServerId);
        Assert.Single(settings.Members);
        Assert.Null(settings.Self.Address);
        Assert.Equal((2000, 4000, 40_000), (settings.TickMs, settings.Sessions.MinTimeoutMs, settings.Sessions.MaxTimeoutMs));
        Assert.True(Path.IsPathFullyQualified(settings.DataFolder));
        Assert.True(settings is { Sessions: { LocalSessions: false, LocalSessionsUpgrade: false }, Peer.ReadOnlyAfter: null });
        Assert.Equal(new StoreSettings("akka.zab.journal", "SQLite.MS", "") { HasOwnPlugIn = true }, settings.Journal);
        Assert.Equal(new StoreSettings("akka.zab.snapshots", "SQLite.MS", "") { HasOwnPlugIn = true }, settings.Snapshots);
    }

    [Fact]
    public void Every_setting_is_read()
    {
        var settings = Read(
            """
            server-id = 2
            members = [
              { id = 1, address = "akka.tcp://zab@a:4051" }
              { id = 2, address = "akka.tcp://zab@b:4051", role = participant, client = "b:2181", weight = 2 }
              { id = 3, address = "akka.tcp://zab@c:4051", role = observer }
            ]
            tick-time = 500ms, init-limit = 7, sync-limit = 3
            session-timeout { min = 1s, max = 1m }
            sessions { local = on, local-upgrade = on }
            read-only-mode = on
            election { finalize-wait = 50ms, resend = 10ms, longest-resend = 1s }
            batch { max-bytes = 128KiB, max-in-flight = 2, max-waiting = 5MiB }
            history-in-memory = 1MiB
            max-behind = 2MiB
            history-on-disk = 3MiB
            snapshot { every-transactions = 1000, every-bytes = 2MiB, keep = 5 }
            data-dir = "/somewhere"
            client-port { host = "127.0.0.1", port = 0, max-connections-per-address = 60 }
            max-outstanding-requests = 64
            four-letter-words = ["*"]
            journal { connection-string = "Host=db", provider-name = PostgreSQL.15 }
            """);
        Assert.Equal(2, settings.ServerId);
        Assert.Equal(3, settings.Members.Count);
        Assert.Equal("akka.tcp://zab@b:4051", settings.Self.Address!.ToString());
        Assert.Equal("b:2181", settings.Self.Client);
        Assert.Equal((2, 0), (settings.Self.Weight, settings.Self.Group));
        Assert.True(settings.Members[2].IsObserver);
        Assert.Equal((500, 7, 3), (settings.TickMs, settings.Peer.InitLimit, settings.Peer.SyncLimit));
        Assert.Equal((1000, 60_000), (settings.Sessions.MinTimeoutMs, settings.Sessions.MaxTimeoutMs));
        Assert.True(settings is { Sessions: { LocalSessions: true, LocalSessionsUpgrade: true }, Peer.ReadOnlyAfter: not null });
        var (peer, history) = (settings.Peer, settings.History);
        Assert.Equal(
            (50, 10, 1000),
            (peer.FinalizeWait.TotalMilliseconds, peer.NotificationInterval.TotalMilliseconds, peer.MaxNotificationInterval.TotalMilliseconds));
        Assert.Equal((128 << 10, 2), (peer.MaxBatchBytes, peer.MaxOutstandingBatches));
        Assert.Equal(5 << 20, peer.MaxPendingBytes);
        Assert.Equal((1 << 20, 2 << 20, 3 << 20), (peer.HistoryInMemory, peer.MaxBehind, history.KeepJournalBytes));
        Assert.Equal((1000, 2L << 20, 5), (history.SnapshotAfterTxns, history.SnapshotAfterBytes, history.KeepSnapshots));
        Assert.Equal(("127.0.0.1", 0, 60), (settings.ClientHost, settings.ClientPort, settings.MaxConnectionsPerAddress));
        Assert.Equal(64, settings.Sessions.MaxOutstandingRequests);
        Assert.Equal(["*"], settings.FourLetterWords);
        Assert.Equal(new StoreSettings("akka.zab.journal", "PostgreSQL.15", "Host=db"), settings.Journal);
        Assert.True(settings.Journal.IsPostgres);
        Assert.False(settings.Snapshots.IsPostgres);
    }

    [Theory]
    [InlineData("", 400.0)]
    [InlineData("tick-time = 10s, sync-limit = 2", 400.0)]
    [InlineData("sync-limit = 6", null)]
    [InlineData("sync-limit = 6, failover-after = 1s", 1000.0)]
    [InlineData("failover-after = off", null)]
    public void Failover_is_on_unless_it_is_turned_off_or_the_sync_limit_is_raised(string settings, double? afterMs)
    {
        var peer = ZabSettings.Read(ConfigurationFactory.ParseString($"akka.zab {{ {settings} }}")).Peer;
        Assert.Equal(afterMs, peer.Failover?.After.TotalMilliseconds);
    }

    [Theory]
    [InlineData("journal.provider-name = PostgreSQL.15",
        "akka.zab.journal.connection-string must be set if provider-name is PostgreSQL.15.")]
    [InlineData("server-id = 0", "akka.zab.server-id must be a whole number from 1 to 255, not 0.")]
    [InlineData("server-id = one", "akka.zab.server-id must be a whole number from 1 to 255, not one.")]
    [InlineData("failover-after = 10ms", "akka.zab.failover-after must be a time from 100ms to 60s, or off, not 10ms.")]
    [InlineData("tick-time = soon", "akka.zab.tick-time must be a time from 10ms to 60s, not soon.")]
    [InlineData("tick-time = 1ms", "akka.zab.tick-time must be a time from 10ms to 60s, not 1ms.")]
    [InlineData("batch.max-bytes = 1KiB", "akka.zab.batch.max-bytes must be a size from 64KiB to 16MiB, not 1KiB.")]
    [InlineData("session-timeout { min = 10s, max = 5s }",
        "akka.zab.session-timeout.max must be at least session-timeout.min, which is 10000ms, not 5s.")]
    [InlineData("tick-tim = 1s", "akka.zab.tick-tim is not a setting of Akka.Zab; did you mean akka.zab.tick-time?")]
    [InlineData("sessions.locale = on", "akka.zab.sessions.locale is not a setting of Akka.Zab; did you mean akka.zab.sessions.local?")]
    [InlineData("sessions.local = maybe", "akka.zab.sessions.local must be on or off, not maybe.")]
    [InlineData("sessions = local", "akka.zab.sessions is a section and cannot be set to a value.")]
    [InlineData("snapshot.every = 1", "akka.zab.snapshot.every is not a setting of Akka.Zab; did you mean akka.zab.snapshot.every-transactions?")]
    [InlineData("snapshot = 1", "akka.zab.snapshot is a section and cannot be set to a value.")]
    [InlineData("data-dir { path = x }", "akka.zab.data-dir is a single value, not a section.")]
    [InlineData("data-dir = \"\"", "akka.zab.data-dir must be a folder, not empty.")]
    [InlineData("members = [7]", "akka.zab.members must be a list of { id, address, role, client }.")]
    [InlineData("members = [{ id = 1, address = here }]",
        "The address in entry 1 of akka.zab.members must be one such as \"akka.tcp://zab@host:4051\", not \"here\".")]
    [InlineData("members = [{ id = 300, address = \"akka.tcp://zab@a:1\" }]",
        "The id in entry 1 of akka.zab.members must be a whole number from 1 to 255, not \"300\".")]
    [InlineData("members = [{ id = 1, address = \"akka.tcp://zab@a:1\", role = boss }]",
        "The role in entry 1 of akka.zab.members must be participant or observer, not \"boss\".")]
    [InlineData("members = [{ id = 1, address = \"akka.tcp://zab@a:1\", client = a }]",
        "The client in entry 1 of akka.zab.members must be a host and a port such as host:2181, not \"a\".")]
    [InlineData("members = [{ id = 1, adress = \"akka.tcp://zab@a:1\" }]",
        "entry 1 of akka.zab.members has \"adress\", but only id, address, role, client, weight and group are known there.")]
    [InlineData("members = [{ id = 2, address = \"akka.tcp://zab@a:1\" }]",
        "akka.zab.members does not have this server, whose akka.zab.server-id is 1.")]
    [InlineData("members = [{ id = 1, address = \"akka.tcp://zab@a:1\", role = observer }]",
        "akka.zab.members needs at least one participant.")]
    [InlineData("members = [{ id = 1, address = \"akka.tcp://zab@a:1\" }, { id = 1, address = \"akka.tcp://zab@b:1\" }]",
        "akka.zab.members has the id 1 twice.")]
    [InlineData("members = [{ id = 1, address = \"akka.tcp://zab@a:1\" }, { id = 2, address = \"akka.tcp://zab@a:1\" }]",
        "akka.zab.members has the address akka.tcp://zab@a:1 twice.")]
    [InlineData("members = [{ id = 1, address = \"akka.tcp://zab@a:1\", weight = -1 }]",
        "The weight in entry 1 of akka.zab.members must be a whole number from 0 to 1000000, not \"-1\".")]
    [InlineData("members = [{ id = 1, address = \"akka.tcp://zab@a:1\", group = x }]",
        "The group in entry 1 of akka.zab.members must be a whole number from 1 to 255, not \"x\".")]
    [InlineData("members = [{ id = 1, address = \"akka.tcp://zab@a:1\", weight = 0 }]",
        "akka.zab.members needs a participant whose weight is not 0.")]
    [InlineData(
        "members = [{ id = 1, address = \"akka.tcp://zab@a:1\", group = 1 }, { id = 2, address = \"akka.tcp://zab@a:2\" }]",
        "akka.zab.members must have a group for every participant, or for none.")]
    [InlineData("reconfig = on, join = [there]",
        "akka.zab.join must be a list of addresses such as \"akka.tcp://zab@host:4051\", not [there].")]
    [InlineData("join = [\"akka.tcp://zab@a:1\"]",
        "akka.zab.reconfig must be on if akka.zab.join is set, not off.")]
    [InlineData(
        "reconfig = on, join = [\"akka.tcp://zab@a:1\"], "
        + "members = [{ id = 1, address = \"akka.tcp://zab@a:1\" }, { id = 2, address = \"akka.tcp://zab@a:2\" }]",
        "akka.zab.members must name only this server if akka.zab.join is set: it learns the others from the ensemble.")]
    public void What_is_wrong_is_one_sentence_that_names_the_key(string settings, string sentence)
    {
        var refusal = Assert.Throws<ConfigurationException>(() => Read(settings));
        Assert.Equal(sentence, refusal.Message);
    }

    private static ZabSettings Read(string settings) =>
        ZabSettings.Read(ConfigurationFactory.ParseString($"akka.zab {{\n{settings}\n}}"));
}
