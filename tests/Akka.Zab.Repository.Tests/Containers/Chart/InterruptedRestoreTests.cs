namespace Akka.Zab.Repo.Tests.Containers.Chart;

/// <summary>The manual's restore ends early, and the operator then follows its page.</summary>
[Trait("Tier", "System"), Collection(nameof(ImageCollection))]
public sealed class InterruptedRestoreTests(UnpackedImage image) : ClusterTest(image)
{
    private const string Backup = "/backups/zab.backup";

    // This pod stops first, so it lacks the last writes.
    private static readonly string[] Steps = Restore("zab-2", Backup).Split("&&\n");
    private static readonly string Start = string.Join("&&\n", Steps[^2..]);

    private static readonly (string LastStep, Next Next)[] Cases =
    [
        ("kubectl wait", Next.Nothing),
        ("stopped=true", Next.Start),
        ("others=", Next.Repeat),
        ("--prepare", Next.Start),
        ("--empty", Next.RestoreReplaced),
        ("--empty", Next.Repeat),
        ("--finish", Next.RestoreReplaced),
        ("helm upgrade", Next.Repeat),
    ];

    private enum Next
    {
        Nothing,
        Start,
        RestoreReplaced,
        Repeat,
    }

    [OptInFact(ImageTests.Switch)]
    public async Task Each_interruption_ends_with_all_old_writes_or_exactly_the_backup()
    {
        Assert.Equal(Enumerable.Range(0, Steps.Length - 1), Cases.Select(row => IndexOf(row.LastStep)).Distinct());
        await using var pods = new PodEmulator(Cluster, Host);
        await Cluster.RunAsync(
            $"{Install} --wait; {Zab} create /state backup; kubectl exec zab-2 -- ./zab backup {Backup}");
        foreach (var (number, (lastStep, next)) in Cases.Index())
        {
            await Cluster.RunAsync($"{Zab} set /state old-{number}");
            await DeleteAsync("/data/old.*");
            var acknowledged = await WriteDuringAsync(number, string.Join("&&\n", Steps[..(IndexOf(lastStep) + 1)]));

            if (next == Next.Start) await Cluster.RunAsync(Start);
            if (next == Next.RestoreReplaced) await RestoreReplacedAsync();
            // The first step fails for a pod that is being replaced, and the page says to run all steps again.
            if (next == Next.Repeat) await Cluster.UntilAsync(Restore("zab-2", Backup));

            await ServesAsync(next == Next.Repeat ? "backup" : $"old-{number}");
            var names = Lines(await Cluster.RunAsync($"{Zab} ls /"));
            if (next == Next.Repeat) Assert.Equal(["state", "zookeeper"], names);
            else Assert.Empty(acknowledged.Except(names));
        }
    }

    [OptInFact(ImageTests.Switch)]
    public async Task A_pending_pod_or_a_wrong_backup_changes_nothing()
    {
        await using var pods = new PodEmulator(Cluster, Host);
        await Cluster.RunAsync($"{Install} --wait; {Zab} create /state old");
        pods.Unschedulable = "zab-2";
        await Cluster.RunAsync("kubectl delete pod zab-2");
        await Cluster.UntilAsync("kubectl get pod zab-2");

        await Cluster.RefusesAsync(Restore("zab-0", "/backups"), "timed out");
        Assert.DoesNotContain("SERVER_STOPPED", await Cluster.RunAsync("kubectl get statefulset zab -o yaml"));
        pods.Unschedulable = null;
        await ServesAsync("old");

        await Cluster.RefusesAsync(Restore("zab-2", "/backups/mistyped"), "does not exist");
        await Cluster.RunAsync(Start);
        await ServesAsync("old");
    }

    private static string Restore(string pod, string source) =>
        ChartPage.Block("Restore").Replace("from=zab-0", $"from={pod}").Replace("/backups --at 14:05Z", source);

    private static int IndexOf(string step) => Array.FindLastIndex(Steps, line => line.Contains(step));

    private static string[] Lines(string text) => text.Split('\n', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Runs commands beside a client that creates znodes, and returns the acknowledged names.</summary>
    private async Task<string[]> WriteDuringAsync(int prefix, string commands)
    {
        await Cluster.RunAsync($$"""
            write() { {{Zab}} create /{{prefix}}-$1 >&2 && echo {{prefix}}-$1; }
            write 0 >acknowledged; touch writing
            for n in {1..300}; do [ -e writing ] && write $n || break; done >>acknowledged &
            trap 'rm writing; wait' EXIT
            {{commands}}
            """);
        return await File.ReadAllLinesAsync(Cluster.Files.PathOf("acknowledged"));
    }

    private async Task RestoreReplacedAsync()
    {
        // The history may be off, or lag after a kill.
        await DeleteAsync("/data/history /data/old.*/history");
        var folders = Lines(await FollowAsync("Give up")).Select(static line => line.Split(' ')).ToArray();
        var latest = folders.DistinctBy(static words => words[0])
            .MaxBy(static words => Convert.ToInt64(words[^1], 16))!;
        await Cluster.RefusesAsync("kubectl exec zab-0 -- sh /etc/zab/replace-data --prepare /data", "has no data");
        await Cluster.RunAsync(Restore(latest[0], latest[1]));
    }

    private Task<string> DeleteAsync(string paths) =>
        Cluster.RunAsync($"for n in 0 1 2; do kubectl exec zab-$n -- sh -c 'rm -rf {paths}'; done");
}
