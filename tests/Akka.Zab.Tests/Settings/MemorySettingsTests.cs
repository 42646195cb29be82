using Akka.Configuration;
using Akka.Zab.Client;
using Akka.Zab.Hosting;
using Akka.Zab.Sessions;

namespace Akka.Zab.Tests.Settings;

public class MemorySettingsTests
{
    [Fact]
    public void By_default_the_memory_is_what_the_garbage_collector_may_use() =>
        Assert.Equal(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes, Read("").Memory.Available);

    [Fact]
    public void With_little_memory_all_sizes_shrink() => Assert.Equal([36, 24, 6, 24, 3, 12, 24], MiBOf(Read("memory.available = 192MiB")));

    [Fact]
    public void The_limits_of_clients_follow_the_memory()
    {
        var settings = Read("memory.available = 192MiB");
        var (sessions, outputs) = (settings.Sessions, Wiring.Outputs(settings));
        Assert.Equal((6144, 49_152), (sessions.MaxAkkaConnections, sessions.MaxSessions));

        // The tree has 36 MiB, waiting output 32 MiB, and the watches 72 MiB.
        var reader = new OutputBudget.Account(outputs, static () => { });
        reader.Add([new(1, 1, new DataReply(new byte[68 << 20], default))]);
        Assert.NotEqual(0, outputs.Used);
        reader.Add([new(2, 1, new DataReply(new byte[1000], default))]);
        Assert.Equal(0, outputs.Used);

        var restores = new InFlightBudget.Account(Wiring.AkkaRestores(settings));
        var mebibyte = new SetWatches(0, [.. Enumerable.Repeat(new string('/', 496), 1024)], [], []);
        for (var i = 1; i <= 72; i++)
        {
            restores.Add(i, mebibyte);
            Assert.Equal(i == 72, restores.IsOverdrawn);
        }
    }

    [Fact]
    public void With_plenty_of_memory_the_buffers_have_their_largest_sizes() =>
        Assert.Equal([4084, 256, 256, 64, 8, 64, 256], MiBOf(Read("memory.available = 16GiB")));

    [Fact]
    public void Explicit_sizes_count_whatever_the_memory() => Assert.Equal([100, 200, 300, 400, 500, 0, 700], MiBOf(Read(
        """
        memory { available = 64MiB, max-tree = 100MiB }
        batch.max-waiting = 200MiB
        client-port.max-outstanding-bytes = 300MiB
        max-behind = 400MiB
        history-in-memory = 500MiB
        history-on-disk = 0b
        snapshot.every-bytes = 700MiB
        """)));

    [Fact]
    public void The_tree_limit_and_the_digests_can_be_turned_off()
    {
        Assert.Equal(TimeSpan.FromSeconds(30), Read("").Peer.DigestInterval);
        Assert.True(Read("memory.max-tree = off, digest-interval = off").Peer is { Rules.MaxBytes: long.MaxValue, DigestInterval: null });
    }

    [Theory]
    [InlineData("memory.available", "1MiB")]
    [InlineData("memory.max-tree", "much")]
    [InlineData("digest-interval", "1ms")]
    public void A_wrong_value_is_refused_with_its_key(string key, string value) =>
        Assert.Contains(key, Assert.Throws<ConfigurationException>(() => Read($"{key} = {value}")).Message, StringComparison.Ordinal);

    private static ZabSettings Read(string section) => ZabSettings.Read(ConfigurationFactory.ParseString($"akka.zab {{\n{section}\n}}"));

    private static IEnumerable<long> MiBOf(ZabSettings settings) => new[]
    {
        settings.Peer.Rules.MaxBytes, settings.Peer.MaxPendingBytes, settings.MaxOutstandingBytes, settings.Peer.MaxBehind,
        settings.Peer.HistoryInMemory, settings.History.KeepJournalBytes, settings.History.SnapshotAfterBytes,
    }.Select(bytes => bytes >> 20);
}
