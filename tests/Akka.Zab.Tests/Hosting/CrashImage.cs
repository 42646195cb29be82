using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Client;
using Akka.Zab.History;
using Akka.Zab.Tests.Journal;

namespace Akka.Zab.Tests.Hosting;

/// <summary>The data folder of a single server, as a crash and as a clean stop leave it, with snapshots and deleted rows.</summary>
public class CrashImage : IAsyncLifetime
{
    public const int Znodes = 260;

    private readonly string root = Directory.CreateTempSubdirectory("zab-image-").FullName;

    /// <summary>The page size of a journal that exists before the first start; null for a new journal.</summary>
    public virtual int? PageBytes => null;

    public async Task InitializeAsync()
    {
        if (PageBytes is not null)
        {
            var journal = Path.Combine(root, "stopped", "journal.db");
            OwnerOnly.CreateFolder(Path.Combine(root, "stopped"));
            OwnerOnly.CreateFile(journal);
            SqliteRows.Of($"Data Source={journal};Pooling=False", $"PRAGMA page_size = {PageBytes}; VACUUM");
        }

        var system = ActorSystem.Create("zab", ConfigOf(Path.Combine(root, "stopped")));
        var member = Zab.Get(system);
        await using (var client = await ZabClient.ConnectAsync(system, []))
        {
            for (var i = 0; i < Znodes; i++)
                await client.CreateAsync($"/w{i}", System.Text.Encoding.ASCII.GetBytes($"value-{i:000}".PadRight(i * 20)));
        }

        // Snapshots are written in the background.
        await Poll.ForAsync(
            async () => await (await member.Actors).History.Ask<HistoryStatus>(new GetHistoryStatus()),
            static status => status.SnapshotZxid != 0, Hang.Limit);
        await system.Terminate();
        Assert.Null(await member.WhenStopped);

        var named = Path.Combine(root, "named");
        Copy(Path.Combine(root, "stopped"), named);
        await CrashAsync(Path.Combine(root, "stopped"), "crashed", "");
        await CrashAsync(named, "logged", NamedJournal(named));
    }

    public Task DisposeAsync()
    {
        Directory.Delete(root, recursive: true);
        return Task.CompletedTask;
    }

    /// <summary>A new copy of the folder.</summary>
    public string Folder(bool crashed = true)
    {
        var folder = Path.Combine(root, Guid.NewGuid().ToString("N"));
        Copy(Path.Combine(root, crashed ? "crashed" : "stopped"), folder);
        return folder;
    }

    /// <summary>A new copy of a crashed folder whose last rows are in the write-ahead log, as in release 0.14.</summary>
    public string FolderWithoutTail()
    {
        var folder = Path.Combine(root, Guid.NewGuid().ToString("N"));
        Copy(Path.Combine(root, "logged"), folder);
        return folder;
    }

    /// <summary>The only file of a crashed folder's tail.</summary>
    public static string TailIn(string folder) => Directory.GetFiles(folder, "*journal.db-rows-*").Single();

    /// <summary>The setting that names a folder's journal, which then gets no tail.</summary>
    public static string NamedJournal(string folder) =>
        $"akka.zab.journal.connection-string = \"Data Source={Path.Combine(folder, "journal.db").Escaped()}\"";

    /// <summary>The configuration of a single server.</summary>
    public static Config ConfigOf(string folder, string more = "") => ConfigurationFactory.ParseString(
        $$"""
        {{FixtureSettings.Member}}
        akka.zab { data-dir = "{{folder.Escaped()}}", snapshot.every-transactions = 100, history-on-disk = 16KiB }
        {{more}}
        """).WithFallback(ConfigurationFactory.ParseString("akka.extensions = [\"Akka.Zab.ZabExtensionProvider, Akka.Zab\"]"));

    /// <summary>
    /// Flips one bit in the first occurrence of a text. In a database it flips all, because the unused space of a page
    /// can hold an old copy of a row.
    /// </summary>
    public static void FlipBit(string file, string text)
    {
        var bytes = File.ReadAllBytes(file);
        var wanted = System.Text.Encoding.ASCII.GetBytes(text);
        do
            bytes[bytes.AsSpan().IndexOf(wanted)] ^= 1;
        while (file.EndsWith(".db", StringComparison.Ordinal) && bytes.AsSpan().IndexOf(wanted) >= 0);
        File.WriteAllBytes(file, bytes);
    }

    /// <summary>Moves a database, and leaves a chain of relative links to it. Returns its new path.</summary>
    public static string Link(string folder, string name)
    {
        var disk = Directory.CreateDirectory(Path.Combine(folder, $"disk-{name}", "inner")).Parent!.FullName;
        foreach (var file in Directory.GetFiles(folder, $"{name}*"))
            File.Move(file, Path.Combine(disk, $"moved-{Path.GetFileName(file)}"));
        File.CreateSymbolicLink(Path.Combine(disk, "current"), $"moved-{name}");
        Directory.CreateSymbolicLink(Path.Combine(folder, $"inner-{name}"), $"disk-{name}/inner");
        File.CreateSymbolicLink(Path.Combine(folder, name), $"inner-{name}/../current");
        return Path.Combine(disk, $"moved-{name}");
    }

    /// <summary>Copies the files of a folder, also while its server holds it.</summary>
    public static void Copy(string from, string to)
    {
        OwnerOnly.CreateFolder(to);
        // SQLite rebuilds the index of the log, and closing it here would release the server's locks on it.
        foreach (var file in Directory.GetFiles(from).Where(static file => Path.GetFileName(file) is not ("lock" or [.., 's', 'h', 'm'])))
            File.Copy(file, Path.Combine(to, Path.GetFileName(file)));
    }

    /// <summary>Takes no snapshot, so that nothing changes the files while they are copied.</summary>
    private async Task CrashAsync(string folder, string image, string settings)
    {
        var system = ActorSystem.Create("zab", ConfigOf(folder, $"akka.zab.snapshot.every-transactions = 100000\n{settings}"));
        await using (var client = await ZabClient.ConnectAsync(system, []))
        {
            for (var i = 0; i < 20; i++)
                await client.SetDataAsync("/w0", System.Text.Encoding.ASCII.GetBytes($"change-{i:00}"));
        }

        var history = (await Zab.Get(system).Actors).History;
        Assert.NotEqual(0, (await history.Ask<HistoryStatus>(new GetHistoryStatus())).SnapshotZxid);
        Copy(folder, Path.Combine(root, image));
        await system.Terminate();
    }
}

/// <summary>A folder whose journal has the pages of release 0.7.</summary>
public sealed class LargePageImage : CrashImage
{
    public override int? PageBytes => 16 << 10;
}
