using System.ComponentModel;
using System.Globalization;
using Xunit.Abstractions;

namespace Akka.Zab.Nemesis;

/// <summary>Runs real servers in their own network namespaces under seeded faults, while clients read and write.</summary>
public sealed class NemesisTests(ITestOutputHelper output)
{
    [NemesisFact]
    public void Every_step_of_the_start_waits_for_disk_space()
    {
        var folder = Directory.CreateTempSubdirectory("zab-nemesis-").FullName;
        Command.For(typeof(NemesisTests).Assembly, FullDiskStart.Mode, folder).Under(NemesisFactAttribute.Namespaces).Run();
        Directory.Delete(folder, recursive: true);
    }

    [NemesisFact]
    public async Task The_guarantees_hold_under_random_faults()
    {
        var minutes = int.Parse(
            Environment.GetEnvironmentVariable("NEMESIS_MINUTES") ?? "1", CultureInfo.InvariantCulture);
        var seed = Environment.GetEnvironmentVariable("NEMESIS_SEED") ?? $"{Random.Shared.Next(1_000_000)}";
        var folder = Directory.CreateTempSubdirectory("zab-nemesis-").FullName;
        var keep = false;
        try
        {
            using var run = Command.For(typeof(NemesisTests).Assembly, seed, $"{minutes * 60}", folder)
                .Under(NemesisFactAttribute.Namespaces).Start();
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

/// <summary>A fact that is skipped unless the user may create Linux namespaces.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class NemesisFactAttribute : FactAttribute
{
    /// <summary>
    /// The wrapper that gives a command its own network, mount and process namespaces. Everything that the command creates
    /// disappears when it exits, even after a crash.
    /// </summary>
    internal static readonly string[] Namespaces =
        ["unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"];

    public NemesisFactAttribute()
    {
        try
        {
            new Command([.. Namespaces, "ip", "link", "set", "lo", "up"]).Run();
        }
        catch (Exception e) when (e is InvalidOperationException or Win32Exception)
        {
            Skip = $"This needs root, iproute2, and Linux's namespaces. {e.Message}";
        }
    }
}
