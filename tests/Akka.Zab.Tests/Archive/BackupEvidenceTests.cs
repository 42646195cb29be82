using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Archive;
using Akka.Zab.Client;
using Akka.Zab.History;
using Akka.Zab.Offline;
using Akka.Zab.Tests.Protocol;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Archive;

/// <summary>A member compares its journal with its own scheduled backups.</summary>
public sealed class BackupEvidenceTests : IDisposable
{
    private readonly TestFolder _folder = new();

    private string Data => Path.Combine(_folder, "data");

    private Config Settings => ConfigurationFactory.ParseString($$"""
        akka.loglevel = OFF
        akka.zab { data-dir = "{{Data.Escaped()}}", backup.folder = "{{Path.Combine(_folder, "backups").Escaped()}}" }
        """);

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Trait("Tier", "System")]
    public async Task A_single_server_without_its_data_starts_only_after_a_forced_recovery()
    {
        var before = await WriteAsync("/a");
        await WriteAsync("/b");
        DatabaseFolder.Delete(Data);

        using (var empty = ActorSystem.Create("zab", Settings))
        {
            var failure = await Zab.Get(empty).WhenStopped.WaitAsync(Hang.Limit);
            Assert.Contains("is empty, but this server's backups reach", failure, StringComparison.Ordinal);
            await empty.Terminate();
        }

        await using (var stored = await StoredData.OpenAsync(Settings))
            await stored.BeginAsync(new Jump());
        Assert.True(await WriteAsync("/a") > before);
    }

    [Theory]
    [InlineData(5, (int)VoteState.Held, true)]
    [InlineData(6, (int)VoteState.Held, false)]
    [InlineData(5, (int)VoteState.Lost, false)]
    [InlineData(5, (int)VoteState.Begins, false)]
    public void An_import_or_an_operators_command_is_no_loss(int acceptedEpoch, int vote, bool isLoss)
    {
        var journal = new JournalState();
        journal.Apply(new EpochAccepted(acceptedEpoch), 1, keep: false);
        journal.Apply(new VoteChanged((VoteState)vote, 1), 2, keep: false);

        Assert.Equal(isLoss, BackupEvidence.FindLoss("zab-1", journal, Zxid.Of(5, 9)) is not null);
    }

    [Fact]
    public void Backups_wait_for_a_journal_that_is_always_behind_the_commits()
    {
        var wakeUps = new List<TimeSpan>();
        var feed = new ArchiveFeed(1 << 20, wakeUps.Add, TimeProvider.System);
        feed.ServingChanged(isServing: true);
        feed.Journalled(0);
        var first = TreeConflictTests.After(ZnodeTree.Empty, 1, CheckTxn.Instance);
        feed.Committed([], first);
        wakeUps.Clear();

        Assert.Null(feed.Take());
        Assert.Single(wakeUps);

        feed.Committed([], TreeConflictTests.After(first, 1, CheckTxn.Instance));
        feed.Journalled(first.LastZxid);
        wakeUps.Clear();
        Assert.Same(first, feed.Take()?.Tree);
        Assert.Single(wakeUps);
        Assert.Null(feed.Take());
    }

    /// <summary>Starts the member, creates a znode, stops the member, and returns the znode's zxid.</summary>
    private async Task<long> WriteAsync(string path)
    {
        using var system = ActorSystem.Create("zab", Settings);
        var member = Zab.Get(system);
        CreatedReply created;
        await using (var client = await ZabClient.ConnectAsync(system, []))
            created = await client.CreateAsync(path, []);
        await member.Archives.BackupFeed!.FlushAsync().WaitAsync(Hang.Limit);
        await system.Terminate();
        return created.Stat.CreatedZxid;
    }
}
