using System.ComponentModel;
using System.Globalization;
using Xunit.Abstractions;

namespace Akka.Zab.Nemesis;

/// <summary>
/// Real servers in networks of their own, to which everything happens that a seed thinks of, while clients write and
/// read.
/// </summary>
public sealed class NemesisTests(ITestOutputHelper output)
{
    [NemesisFact]
    public void A_start_waits_for_room_wherever_the_disk_runs_out_of_it()
    {
        var folder = Directory.CreateTempSubdirectory("zab-nemesis-").FullName;
        Command.For(typeof(NemesisTests).Assembly, FullDiskStart.Mode, folder).Under(NemesisFactAttribute.Namespaces).Run();
        Directory.Delete(folder, recursive: true);
    }

    [NemesisFact]
    public async Task Clients_get_what_they_were_promised_whatever_happens_to_the_servers()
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

/// <summary>A fact that needs Linux's namespaces, and who may make them.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class NemesisFactAttribute : FactAttribute
{
    /// <summary>
    /// What stands before a command that is to have its own network, mounts and processes. All of them end with it,
    /// however it ends, and with them everything that it made.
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
