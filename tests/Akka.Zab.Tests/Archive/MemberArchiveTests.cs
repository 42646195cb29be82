using System.Diagnostics.Metrics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Archive;
using Akka.Zab.Client;
using Akka.Zab.Hosting;
using Akka.Zab.Replica;
using Akka.Zab.TestKit;

namespace Akka.Zab.Tests.Archive;

/// <summary>The archives of a real member, and their settings.</summary>
public sealed class MemberArchiveTests : IDisposable
{
    private readonly string backups = Directory.CreateTempSubdirectory("zab-backups-").FullName;

    public void Dispose() => Directory.Delete(backups, recursive: true);

    [Fact]
    public async Task A_member_archives_every_write_and_fills_a_lost_tail_from_its_journal()
    {
        using var timeout = new CancellationTokenSource(ServerSystems.Timeout);
        await using var ensemble = await InMemoryEnsemble.StartAsync(
            settings: $"akka.zab {{ backup.folder = \"{backups.Escaped()}\", snapshot.every-transactions = 100 }}");
        var member = Zab.Get(ensemble.SystemOf(1));
        await using (var client = await ensemble.ConnectAsync())
        {
            await client.CreateAsync("/a", "first"u8.ToArray());
            var written = await client.SetDataAsync("/a", "second"u8.ToArray());
            await member.Archive!.FlushAsync(timeout.Token);
            Assert.True(member.Archive.Reader.SubtreeAt(written.ModifiedZxid - 1, "/a").TryGet("/a", out var before));
            Assert.Equal("first"u8.ToArray(), before.Data);
            for (var i = 0; i < 3; i++)
                await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => client.SetDataAsync("/a", [1])));
        }

        await Task.WhenAll(member.Archives.Feeds.Select(static feed => feed.FlushAsync())).WaitAsync(timeout.Token);
        var backedUp = new ArchiveReader(Path.Combine(backups, "server-1"));
        var last = member.Archive.Reader.Extent().LastZxid;
        Assert.Equal(member.Archive.Reader.TreeAt(last).Digest(), backedUp.TreeAt(last).Digest());
        var metrics = Metrics(member);
        Assert.Equal(
            (backedUp.Extent().Bytes, member.Archive.Reader.Extent().Bytes),
            (metrics["zab.backup.bytes"], metrics["zab.history.bytes"]));
        Assert.Equal((0, 0), (metrics["zab.backup.failures"], metrics["zab.history.failures"]));
        Assert.All(["zab.backup.age", "zab.history.age"], name => Assert.InRange(metrics[name], 0, 600));

        await ensemble.StopAsync(1);
        using (var file = File.OpenWrite(ArchiveRun.List(member.Settings.HistoryArchive!.Folder)[0].Segments[^1].Path))
            file.SetLength(file.Length / 5);

        await ensemble.RestartAsync(1);
        member = Zab.Get(ensemble.SystemOf(1));
        var tree = (await (await member.Actors).Replica.Ask<TreeSnapshot>(new GetTree(), timeout.Token)).Tree;
        await member.Archive!.FlushAsync(timeout.Token);

        Assert.Equal(0, Assert.Single(Assert.Single(member.Archive.Reader.Extent().Ranges).Bases).Zxid);
        Assert.Equal(tree.Digest(), member.Archive.Reader.TreeAt(tree.LastZxid).Digest());
    }

    [Fact]
    public async Task The_archive_is_closed_before_the_first_termination_callback()
    {
        await using var ensemble = await InMemoryEnsemble.StartAsync();
        var member = Zab.Get(ensemble.SystemOf(1));
        await member.Archive!.FlushAsync(CancellationToken.None).WaitAsync(ServerSystems.Timeout);
        var segment = ArchiveRun.List(member.Settings.HistoryArchive!.Folder)[0].Segments[^1].Path;
        var failure = new TaskCompletionSource<Exception?>(TaskCreationOptions.RunContinuationsAsynchronously);
        ensemble.SystemOf(1).RegisterOnTermination(
            () => failure.SetResult(Record.Exception(() => File.OpenWrite(segment).Dispose())));

        await ensemble.StopAsync(1);

        // A stop waits only for the callback that was registered last, which releases the data folder.
        Assert.Null(await failure.Task.WaitAsync(ServerSystems.Timeout));
    }

    [Theory]
    [InlineData("on")]
    [InlineData("off")]
    public async Task The_history_but_no_backup_finds_its_batches_in_the_full_files_of_the_tail(string authors)
    {
        await using var ensemble = await InMemoryEnsemble.StartAsync(
            servers: 3, $"akka.zab {{ backup.folder = \"{backups.Escaped()}\", history.authors = {authors} }}");
        await using var client = await ensemble.ConnectAsync();
        for (var i = 0; i < 14; i++)
            await client.CreateAsync($"/{i}", new byte[900_000 + i]);
        var member = Zab.Get(ensemble.SystemOf(await ensemble.WaitForLeaderAsync()));
        // The backups' feed also waits for the journal.
        await Task.WhenAll(member.Archives.Feeds.Select(static feed => feed.FlushAsync()))
            .WaitAsync(ServerSystems.Timeout);
        var batches = member.Archive!.Reader.Forwards(0).ToDictionary(static batch => batch.LastZxid);
        var (history, backup) = (member.Archives.Workers[0].Settings, member.Archives.Workers[1].Settings);

        var files = TailBatches.FullFiles(history.LinkedJournal!, fromZxid: 0);

        Assert.Null(backup.LinkedJournal);
        Assert.NotEmpty(files);
        foreach (var file in files)
        {
            var bytes = await File.ReadAllBytesAsync(file.Path);
            foreach (var (zxid, position, size) in file.Batches)
            {
                byte[] expected = [.. batches[zxid].Authors ?? [], .. batches[zxid].Bytes];
                Assert.True(bytes.AsSpan((int)position, size).SequenceEqual(expected));
            }

            var first = file.Batches[0].LastZxid;
            Assert.Equal(file.Path, TailBatches.FullFiles(history.LinkedJournal!, first)[0].Path);
            Assert.DoesNotContain(TailBatches.FullFiles(history.LinkedJournal!, first + 1), f => f.Path == file.Path);
        }
    }

    [Theory]
    [InlineData("")]
    [InlineData("akka.zab.reconfig = on")]
    public async Task The_only_voter_keeps_two_copies(string settings)
    {
        await using var ensemble = await InMemoryEnsemble.StartAsync(settings: settings);

        Assert.Null(Assert.Single(Zab.Get(ensemble.SystemOf(1)).Archives.Workers).Settings.LinkedJournal);
    }

    [Theory]
    [InlineData("history.retention = 0")]
    [InlineData("history.retention = 0s")]
    [InlineData("history.retention = off")]
    [InlineData("history.max-size = 0")]
    [InlineData("history.max-size = off")]
    public void The_history_can_be_turned_off(string setting) => Assert.Null(Read(setting).HistoryArchive);

    [Fact]
    public void Backups_need_a_folder_and_get_a_subfolder_per_server()
    {
        Assert.Null(Read("").Backups);
        var settings = Read(
            $"server-id = 3, backup {{ folder = \"{backups.Escaped()}\", every = 1d, keep-for = 90d }}").Backups!;
        Assert.Equal((Path.GetFullPath($"{backups}/server-3"), 1, 90), (settings.Folder, settings.Every.Days, settings.KeepFor.Days));
    }

    [Theory]
    [InlineData("history.retention = 24", "history.retention must be a time from 1s to 3650d, or off, not 24: add a unit")]
    [InlineData("history.retention = 86400", "add a unit")]
    [InlineData("history.max-size = 1KiB", "history.max-size must be a size from 1MiB to 1024GiB")]
    [InlineData("backup.every = daily", "backup.every must be a time from 1s to 3650d, not daily")]
    [InlineData("backup.keep = 0", "backup.keep must be a whole number from 1")]
    [InlineData("backup.folder = off", "backup.folder must be a folder on a mounted file system")]
    [InlineData("backup.folder = \"s3://bucket\"", "backup.folder must be a folder on a mounted file system")]
    public void A_wrong_setting_is_refused(string setting, string message) =>
        Assert.Contains(message, Assert.Throws<ConfigurationException>(() => Read(setting)).Message);

    private static Dictionary<string, long> Metrics(Zab member)
    {
        var values = new Dictionary<string, long>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter == member.Metrics.Meter && instrument.Name.Split('.') is ["zab", "backup" or "history", _])
                listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>((instrument, value, _, _) => values[instrument.Name] = value);
        listener.Start();
        listener.RecordObservableInstruments();
        return values;
    }

    private static ZabSettings Read(string settings) => ZabSettings.Read(ConfigurationFactory.ParseString($"akka.zab {{ {settings} }}"));
}
