using System.Net;
using System.Net.Sockets;
using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Akka.Zab.History;
using Akka.Zab.Hosting;
using Akka.Zab.Offline;
using Akka.Zab.Protocol;
using Akka.Zab.Replica;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Hosting;

/// <summary>What a restored ensemble keeps from its backup, and what it must not.</summary>
public sealed class RestoreTests(CrashImage image) : IClassFixture<CrashImage>, IDisposable
{
    private readonly LocalEnsemble _ensemble = new("reconfig = on");

    public void Dispose() => _ensemble.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_restored_ensemble_has_new_members_no_sessions_and_higher_numbers(bool fromSnapshot)
    {
        await _ensemble.StartAllAsync();
        var client = await ZabClient.ConnectAsync(_ensemble.Servers[1], []);
        await client.CreateAsync("/queue", []);
        await client.CreateAsync("/lock", [], CreateMode.Ephemeral);
        var backup = await TreeAsync(1);
        // The client cannot close its session without a quorum.
        for (var id = 3; id >= 1; id--) await _ensemble.StopAsync(id);
        var original = _ensemble.Ports.Select(port => new TcpListener(IPAddress.Loopback, port)).ToList();
        _ensemble.Move();

        for (var id = fromSnapshot ? 1 : 2; id <= 3; id++) Directory.Delete(_ensemble.DataOf(id), recursive: true);
        var jump = new Jump(SequenceNumbers: 1000);
        await using (var stored = await StoredData.OpenAsync(_ensemble.ConfigOf(1)))
            await (fromSnapshot ? stored.RestoreAsync(backup, jump) : stored.BeginAsync(jump));
        // Akka.NET's transport does not wait for its threads at a shutdown, so an old server's last dial can be late.
        original.ForEach(listener => listener.Start());
        for (var id = 1; id <= 2; id++) _ensemble.Start(id);
        await _ensemble.AllServeAsync(1, 2);
        _ensemble.Start(3);
        await _ensemble.AllServeAsync(1, 2, 3);

        var tree = await TreeAsync(3);
        Assert.Equal((1L, 0L, 0), (backup.EphemeralCount, tree.EphemeralCount, tree.SessionCount));
        await using var later = await ZabClient.ConnectAsync(_ensemble.Servers[3], []);
        Assert.Equal("/queue/0000001000", (await later.CreateAsync("/queue/", [], CreateMode.PersistentSequential)).Path);
        Assert.True(await new ZabIds(later, "/ids").NextAsync() > Zxid.Of(Zxid.Epoch(backup.LastZxid) + 1_000_000, 0));
        Assert.True(EnsembleText.TryParse(Encoding.UTF8.GetString((await later.GetDataAsync(PathRules.Config)).Data!), out var members));
        Assert.Equal(_ensemble.Ports, members.Members.Select(member => member.Port));
        Assert.DoesNotContain(original, listener => listener.Pending());
        original.ForEach(listener => listener.Dispose());
    }

    [Fact]
    public async Task A_restored_server_stops_beside_a_kept_folder_and_a_late_one_with_the_same_backup_follows()
    {
        await _ensemble.StartAllAsync();
        ZnodeTree backup;
        await using (var client = await ZabClient.ConnectAsync(_ensemble.Servers[3], []))
        {
            await client.CreateAsync("/good", []);
            backup = await TreeAsync(3);
            await client.CreateAsync("/bad", []);
        }

        for (var id = 3; id >= 1; id--) await _ensemble.StopAsync(id);
        await RestoreAsync(1);
        _ensemble.Start(3);
        _ensemble.Start(1);
        var failure = await Zab.Get(_ensemble.Servers[1]).WhenStopped.WaitAsync(Hang.Limit);
        Assert.Contains("server 3 has other data", failure, StringComparison.Ordinal);
        await _ensemble.StopAsync(1);
        await _ensemble.StopAsync(3);

        await RestoreAsync(2);
        await RestoreAsync(3);
        for (var id = 1; id <= 2; id++) _ensemble.Start(id);
        await _ensemble.AllServeAsync(1, 2);
        _ensemble.Start(3);

        await _ensemble.AllServeAsync(1, 2, 3);
        var tree = await TreeAsync(3);
        Assert.Equal((true, false), (tree.TryGet("/good", out _), tree.TryGet("/bad", out _)));

        async Task RestoreAsync(int id)
        {
            DatabaseFolder.Delete(_ensemble.DataOf(id));
            await using var stored = await StoredData.OpenAsync(_ensemble.ConfigOf(id));
            await stored.RestoreAsync(backup, new Jump());
        }
    }

    [Theory]
    [InlineData("", 1_500_000_000, 0, "would refuse a jump of 1500000000 epochs")]
    [InlineData("", 1, int.MaxValue, "so it can skip at most")]
    [InlineData(
        "members = [{ id = 1, address = \"akka.tcp://zab@a:1\", role = observer }, { id = 2, address = "
        + "\"akka.tcp://zab@a:2\" }]",
        1, 0, "has no vote")]
    [InlineData(
        "members = [{ id = 1, address = \"a:1\", weight = 0 }, { id = 2, address = \"a:2\" }]", 1, 0,
        "give it a weight in akka.zab.members on every server")]
    public async Task An_impossible_restore_changes_nothing(string settings, int epochs, int sequenceNumbers, string error)
    {
        var config = _ensemble.ConfigOf(1, settings.Replace("a:1", $"127.0.0.1:{_ensemble.Ports[0]}", StringComparison.Ordinal));
        var backup = Protocol.Trees.Large(Zxid.Of(1, 1), 0);
        await using (var stored = await StoredData.OpenAsync(config))
        {
            var refusal = await Assert.ThrowsAsync<ConfigurationException>(
                () => stored.RestoreAsync(backup, new Jump(epochs, sequenceNumbers)));
            Assert.Contains(error, refusal.Message);
        }

        await using (var stored = await StoredData.OpenAsync(config))
            Assert.Equal((0L, VoteState.New), (stored.History.LastZxid, stored.History.Vote));
    }

    [Fact]
    public async Task A_forced_recovery_salvages_the_readable_rows_of_a_tail_that_was_moved_aside()
    {
        var folder = image.Folder();
        CrashImage.FlipBit(CrashImage.TailIn(folder), "change-10");
        var files = new DatabaseFiles(Path.Combine(folder, "journal.db"), Path.Combine(folder, "snapshots.db"));
        files.MoveTo("damaged-1");
        File.Delete(Path.Combine(folder, "high-water-mark"));
        var aside = File.ReadAllBytes(CrashImage.TailIn(files.FolderFor("damaged-1")));

        await using (var stored = await StoredData.OpenAsync(CrashImage.ConfigOf(folder), salvages: true))
            await stored.BeginAsync(new Jump());

        var system = _ensemble.Servers[1] = ActorSystem.Create("zab", CrashImage.ConfigOf(folder));
        await using var client = await ZabClient.ConnectAsync(system, []);
        Assert.Equal("change-09", Encoding.ASCII.GetString((await client.GetDataAsync("/w0")).Data!));
        Assert.Equal(aside, File.ReadAllBytes(CrashImage.TailIn(files.FolderFor("damaged-1"))));
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(50, true)]
    [InlineData(0, false)]
    public async Task A_single_server_whose_journal_has_lost_its_end_starts_after_a_forced_recovery(
        int sequenceNumbers, bool hasTail)
    {
        var folder = hasTail ? image.Folder() : image.FolderWithoutTail();
        CrashImage.FlipBit(hasTail ? CrashImage.TailIn(folder) : Path.Combine(folder, "journal.db-wal"), "change-10");
        await using (var stored = await StoredData.OpenAsync(CrashImage.ConfigOf(folder)))
        {
            Assert.Contains("is damaged", stored.Damage);
            await stored.BeginAsync(new Jump(SequenceNumbers: sequenceNumbers));
        }

        var system = _ensemble.Servers[1] = ActorSystem.Create("zab", CrashImage.ConfigOf(folder));
        await using var client = await ZabClient.ConnectAsync(system, []);
        Assert.Equal("change-09", Encoding.ASCII.GetString((await client.GetDataAsync("/w0")).Data!));
    }

    private async Task<ZnodeTree> TreeAsync(int server) =>
        (await (await Zab.Get(_ensemble.Servers[server]).Actors).Replica.Ask<TreeSnapshot>(new GetTree(), Hang.Limit))
            .Tree;
}
