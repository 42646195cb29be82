using Akka.Actor;
using Akka.Zab.Health;
using Akka.Zab.Hosting;
using Akka.Zab.Metrics;
using Akka.Zab.Protocol;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Tests.Health;

public sealed class LocalHealthTests(OneServer server) : IClassFixture<OneServer>
{
    private readonly Zab _member = Zab.Get(server.System);

    [Theory]
    [InlineData("", 1, "None", 0)]
    [InlineData("", 2, "Stalled", 2)]
    [InlineData("paused lock", 9, "None", 0)]
    [InlineData("catching-up", 9, "None", 0)]
    [InlineData("database lock full", 9, "DatabaseUnreachable", 9)]
    [InlineData("full slow", 9, "DiskFull", 9)]
    [InlineData("full paused", 9, "DiskFull", 0)]
    [InlineData("database full", 0, "DiskFull", 0)]
    [InlineData("database full", 9, "Stalled", 9)]
    [InlineData("slow", 0, "Slow", 1)]
    [InlineData("slow", 9, "Stalled", 9)]
    public void The_most_specific_storage_fault_is_reported(string observed, int waiting, string fault, int delay)
    {
        var condition = new StorageCondition
        {
            WasPaused = observed.Contains("paused"),
            Waiting = TimeSpan.FromSeconds(waiting),
            MayCatchUp = observed.Contains("catching-up"),
            HasDatabase = observed.Contains("database"),
            IsLockOverdue = observed.Contains("lock"),
            IsDiskFull = observed.Contains("full"),
            SlowWrite = observed.Contains("slow") ? TimeSpan.FromSeconds(1) : null,
        };

        Assert.Equal((Enum.Parse<StorageFault>(fault), TimeSpan.FromSeconds(delay)), condition.Classify());
    }

    [Fact]
    public void A_deleted_journal_stays_a_warning_when_another_takes_its_name()
    {
        var folder = Directory.CreateTempSubdirectory("zab-");
        var journal = Path.Combine(folder.FullName, DataFolder.JournalName);
        File.WriteAllBytes(journal, []);
        var config = Hosting.CrashImage.ConfigOf(folder.FullName).WithFallback(ZabSettings.Reference);
        var missing = new MissingFiles(ZabSettings.Read(config), Event.NoLogger.Instance);
        missing.Check();
        Assert.Empty(missing.Warnings);

        // The inode stays in use, as that of a server's open file does.
        File.Move(journal, $"{journal}.gone");
        missing.Check();
        File.WriteAllBytes(journal, []);
        missing.Check();

        folder.Delete(recursive: true);
        Assert.Equal(ServerCondition.DataDeleted, Assert.Single(missing.Warnings).Title);
    }

    [Theory]
    [Trait("Tier", "System")]
    [InlineData("cp -a data new; rm -r data; ln -s new data", true, "", true)]
    [InlineData("cp -a data/snapshots.db new; mv new data/snapshots.db", true, "", true)]
    [InlineData("mv data new", true, "mv new data", false)]
    [InlineData("mv data new", true, "ln -s new data", false)]
    [InlineData("mv data new", true, "cp -a new data", true)]
    [InlineData("mv data/journal.db new; ln -s ../new data/journal.db", false, "rm new", true)]
    [InlineData("echo more >> data/journal.db", false, "chmod 600 data/*; touch data/*", false)]
    public async Task The_warning_lasts_while_a_path_does_not_lead_to_the_opened_database(
        string first, bool warnsFirst, string second, bool warnsThen)
    {
        var folder = Directory.CreateTempSubdirectory("zab-");
        await RunAsync("mkdir data; touch data/journal.db data/snapshots.db");
        var config = Hosting.CrashImage.ConfigOf($"{folder.FullName}/data").WithFallback(ZabSettings.Reference);
        var missing = new MissingFiles(ZabSettings.Read(config), Event.NoLogger.Instance);

        var found = (await WarnsAfterAsync(first), await WarnsAfterAsync(second));

        folder.Delete(recursive: true);
        Assert.Equal((warnsFirst, warnsThen), found);

        Task RunAsync(string script) => new Command("sh", "-ec", script) { Folder = folder.FullName }.OutputAsync();

        async Task<bool> WarnsAfterAsync(string script)
        {
            await RunAsync(script);
            missing.Check();
            return missing.Warnings.Count > 0;
        }
    }

    [Fact]
    public void A_pause_of_the_process_is_not_blamed_on_the_journal()
    {
        var (time, wait) = (new FakeTimeProvider(), TimeSpan.FromSeconds(5));
        using var pauses = new PauseMonitor(time);
        var health = new LocalHealth(server.System, _member.Settings, _member.Archives, pauses, static () => true);
        var peer = new PeerStatus(1, ServerRole.Leading, 1, 1, 0, 0, 0, 0, 0, 0, 0, 0, Serving: true)
        {
            JournalWaitsFor = wait,
            JournalStalledFor = wait,
        };
        Assert.Equal(StorageFault.Stalled, health.Describe(peer).Storage);

        time.Advance(wait);

        Assert.Equal(StorageFault.None, health.Describe(peer).Storage);
    }

    [Fact]
    public async Task A_diagnosis_is_reused_only_on_request_and_until_an_election()
    {
        // The member's own monitor replaces its diagnosis in the background.
        var health = new HealthMonitor(
            (ExtendedActorSystem)server.System, _member.Settings, _member.Archives, static () => true);
        using var pauses = health.Pauses;
        var actors = await _member.Actors;
        var peer = await actors.Peer.Ask<PeerStatus>(new GetPeerStatus(), Hang.Limit);
        var first = await health.DiagnoseAsync(peer, mayReuse: true);

        Assert.Same(first, await health.DiagnoseAsync(peer, mayReuse: true));
        var second = await health.DiagnoseAsync(peer, mayReuse: false);
        Assert.NotSame(first, second);
        Assert.NotSame(second, await health.DiagnoseAsync(peer with { Serving = false }, mayReuse: true));
    }
}
