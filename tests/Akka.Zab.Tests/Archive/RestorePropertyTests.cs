using Akka.Zab.Client;
using Akka.Zab.Offline;
using Akka.Zab.Protocol;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Archive;

/// <summary>Random writes, clock steps and lives of a server. ZAB_RESTORE_SEEDS sets the number of runs.</summary>
public sealed class RestorePropertyTests
{
    internal static int Seeds =>
        int.TryParse(Environment.GetEnvironmentVariable("ZAB_RESTORE_SEEDS"), out var count) ? count : 8;

    [Fact]
    [Trait("Tier", "System")]
    public void A_restore_to_any_moment_gives_its_state_or_is_refused()
    {
        var restored = Enumerable.Range(0, Seeds).SelectMany(Run).ToArray();

        Assert.InRange(restored.Count(static isRestored => isRestored), restored.Length * 2 / 3, restored.Length);
    }

    [Fact]
    [Trait("Tier", "System")]
    public void Through_a_servers_life_restores_are_right_and_retention_keeps_what_nothing_continues()
    {
        var seen = new HashSet<Enum>();
        foreach (var seed in Enumerable.Range(0, Math.Max(Seeds, 48)))
        {
            using var life = new ServerLife(seed, seen);
            life.Run(rounds: 14);
        }

        Assert.Empty(Enum.GetValues<ServerLife.Event>().Cast<Enum>().Except(seen));
        Assert.Empty(Enum.GetValues<ServerLife.Outcome>().Cast<Enum>().Except(seen));
    }

    private static List<bool> Run(int seed)
    {
        var random = new Random(seed);
        using var server = new ArchivedMember(settings => settings with
        {
            IsBackup = seed % 2 == 0,
            Every = TimeSpan.FromMinutes(5),
        });
        server.Ensemble = seed % 3;
        server.Step();
        foreach (var path in new[] { "/a", "/zookeeper/quota/a", "/zookeeper/quota/a/zookeeper_stats" })
            server.Run(new Create(path, [], Acl.Open));
        server.Run(new Create("/zookeeper/quota/a/zookeeper_limits", "count=5,bytes=-1"u8.ToArray(), Acl.Open));

        // A moment is named by what the leader's clock showed then.
        var moments = new List<(DateTimeOffset Time, ZnodeTree Tree)>();
        var trace = new List<string>();
        for (var i = 0; i < 30; i++)
        {
            trace.Add($"{i}:{Disturb(server, random, i)}");
            server.Step(TimeSpan.FromSeconds(random.Next(1, 30)));
            server.Commit((new OpenSession(100 + i, [1], 4000), 0), (Request(random), 100 + i));
            server.Step();
            server.Clock.Advance(TimeSpan.FromMilliseconds(random.Next(1, 30_000)));
            moments.Add((server.Time.GetUtcNow(), server.Tree));
            server.Step(TimeSpan.FromSeconds(5));
        }

        server.Kill();
        var before = Files(server);
        var outcomes = new List<bool>();
        foreach (var (i, (time, tree)) in moments.Index())
        {
            var backup = Load(server, HistoryPoint.FromTime(time));
            Assert.True(
                backup is null || backup.Tree.Digest() == tree.Digest(),
                $"Seed {seed}, moment {i}: {backup?.Tree.LastZxid:x} for {tree.LastZxid:x} {string.Join(' ', trace)}");
            outcomes.Add(backup is not null);
        }

        if (Load(server, null) is { Warnings: [] } latest)
            Assert.Equal(server.Tree.Digest(), latest.Tree.Digest());
        Assert.Equal(before, Files(server));
        return outcomes;
    }

    private static string Disturb(ArchivedMember server, Random random, int round)
    {
        var steps = random.Next(10) == 0;
        if (steps)
        {
            server.ClockError = server.ClockError != TimeSpan.Zero && random.Next(4) > 0
                ? TimeSpan.Zero
                : TimeSpan.FromSeconds(random.GetItems<int>([-86_400, -200, -3, 3, 200, 86_400], 1)[0]);
        }

        var kind = random.Next(steps ? 8 : 30) switch { 0 => "empty", 1 => "restore", < 5 => "restart", _ => "" };
        if (kind == "restart")
        {
            server.Kill();
            server.Elect();
            server.Start();
        }
        else if (kind != "")
        {
            server.Replace(kind == "empty"
                ? ZnodeTree.Empty
                : ForcedRecovery.Restart(server.Tree, 70_000_000 + (100 * round), 0, null, false));
        }

        return steps ? $"{kind}({server.ClockError})" : kind;
    }

    private static WriteRequest Request(Random random)
    {
        var path = random.GetItems<string>(["/a", "/a/b", "/c", "/c/d"], 1)[0];
        Acl[] acl = [Acl.Open[0], new(Permissions.Read, "digest", $"user{random.Next(3)}:hash")];
        byte[] data = [(byte)random.Next()];
        return random.Next(6) switch
        {
            0 => new Delete(path),
            1 => new SetData(path, data, -1),
            2 => new SetAcl(path, acl),
            3 => new Create($"{path}/job-", data, acl, CreateMode.PersistentSequential),
            _ => new Create(path, data, acl),
        };
    }

    private static LoadedBackup? Load(ArchivedMember server, HistoryPoint? at)
    {
        try
        {
            return BackupSource.Load(server.Settings.Folder, at, null, default);
        }
        catch (BackupException)
        {
            return null;
        }
    }

    private static (string, DateTime)[] Files(ArchivedMember server) =>
    [
        .. Directory.GetFiles(server.Settings.Folder, "*", SearchOption.AllDirectories).Order()
            .Select(static path => (path, File.GetLastWriteTimeUtc(path))),
    ];
}
