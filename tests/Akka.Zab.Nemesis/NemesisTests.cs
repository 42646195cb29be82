using System.ComponentModel;
using System.Globalization;
using Xunit.Abstractions;

namespace Akka.Zab.Nemesis;

/// <summary>Runs real servers in their own network namespaces under seeded faults, while clients read and write.</summary>
[Trait("Tier", "System")]
[Collection(nameof(NemesisTests))]
public sealed class NemesisTests(ITestOutputHelper output)
{
    // The set-up of zab init. Its recurring fault is a stall of each leader's disk.
    private const int InitSeed = 14;

    // A plain client port. Its lasting faults are a frozen leader and a leader's full disk.
    private const int PlainSeed = 28;

    [NemesisFact]
    public void Every_step_of_the_start_waits_for_disk_space()
    {
        var folder = Directory.CreateTempSubdirectory("zab-nemesis-").FullName;
        Command.For(typeof(NemesisTests).Assembly, FullDiskStart.Mode, folder).Under(ServerNetwork.Namespaces).Run();
        Directory.Delete(folder, recursive: true);
    }

    [NemesisFact]
    public async Task A_server_that_exits_leaves_its_files_and_its_exit_code()
    {
        var folder = Directory.CreateTempSubdirectory("zab-nemesis-").FullName;
        using var run = Command.For(typeof(NemesisTests).Assembly, $"{FaultMode.Random}", $"{PlainSeed}", "0", folder)
            .With("ZAB_PROGRAM", $"{folder}/missing.dll").Under(ServerNetwork.Namespaces).Start();

        Assert.Contains("server 1 exited unexpectedly with 1", await run.StandardOutput.ReadToEndAsync());
        Assert.True(File.Exists($"{folder}/{PlainSeed}/copy-1/zab.conf"));
        Assert.NotEmpty(await File.ReadAllTextAsync($"{folder}/{PlainSeed}/1.stderr"));
        Directory.Delete(folder, recursive: true);
    }

    [NemesisFact]
    public Task The_guarantees_hold_under_random_faults() => RunAsync(FaultMode.Random, InitSeed);

    [NemesisFact]
    public Task A_healthy_quorum_serves_under_lasting_faults() => RunAsync(FaultMode.Lasting, PlainSeed);

    [NemesisFact]
    public Task Only_dead_sessions_end_under_recurring_faults() => RunAsync(FaultMode.Recurring, InitSeed);

    [NemesisFact(needsPostgres: true)]
    public Task A_server_whose_database_goes_back_is_repaired() => RunAsync(FaultMode.DatabaseFailover, PlainSeed);

    [NemesisFact(needsPostgres: true)]
    public Task A_shared_database_loses_no_write_and_a_start_stalls_nobody() =>
        RunAsync(FaultMode.SharedDatabase, PlainSeed);

    /// <summary>Runs rounds for a fifth of the time, which the five modes share.</summary>
    private Task RunAsync(FaultMode mode, int defaultSeed) => RunAsync(output, $"{mode}", defaultSeed, share: 5);

    internal static async Task RunAsync(ITestOutputHelper output, string mode, int defaultSeed, int share)
    {
        var duration = Environment.GetEnvironmentVariable("NEMESIS_MINUTES");
        var minutes = int.Parse(duration ?? "0", CultureInfo.InvariantCulture);
        var seed = Environment.GetEnvironmentVariable("NEMESIS_SEED")
            ?? $"{(duration is null ? defaultSeed : Random.Shared.Next(1_000_000))}";
        var folder = Directory.CreateTempSubdirectory("zab-nemesis-").FullName;
        var keep = false;
        try
        {
            using var run = Command.For(typeof(NemesisTests).Assembly, mode, seed, $"{minutes * 60 / share}", folder)
                .Under(ServerNetwork.Namespaces).Start();
            var errors = run.StandardError.ReadToEndAsync();
            while (await run.StandardOutput.ReadLineAsync() is { } line) output.WriteLine(line);
            await run.WaitForExitAsync();
            keep = run.ExitCode != 0;
            Assert.True(run.ExitCode == 0, $"The seed was {seed}; logs and data are in {folder}. {await errors}");
        }
        finally
        {
            if (!keep) Directory.Delete(folder, recursive: true);
        }
    }
}

/// <summary>A fact that is skipped unless the user may create Linux namespaces, and has gcc.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class NemesisFactAttribute : FactAttribute
{
    public NemesisFactAttribute(bool needsPostgres = false)
    {
        if (needsPostgres && PostgresServer.Programs is null) Skip = "PostgreSQL is not installed.";
        try
        {
            new Command([.. ServerNetwork.Namespaces, "ip", "link", "set", "lo", "up"]).Run();
            new Command("gcc", "--version").Run();
            new Command("nft", "--version").Run();
        }
        catch (Exception e) when (e is InvalidOperationException or Win32Exception)
        {
            Skip = $"This needs root, iproute2, gcc, and Linux's namespaces. {e.Message}";
        }
    }
}
