using System.Text.RegularExpressions;
using Akka.Zab.Client;
using Akka.Zab.Server.Tests.Replacement;

namespace Akka.Zab.Server.Tests.Disaster;

/// <summary>Follows the manual from the set-up through the loss of a site and back, while a client writes.</summary>
[Trait("Tier", "System")]
public sealed class DisasterTests
{
    public const string Mode = "disaster";

    private const string Login = ". zab-setup/admin/env.sh", Start = "systemctl enable --now --no-block zab";

    private static readonly string[] First = ["zab1", "zab2", "zab3"], Second = ["spare1", "spare2", "spare3"];
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private static readonly MarkdownPage Production = MarkdownPage.Read("src/docs/operate/production.md"),
        Recovery = MarkdownPage.Read("src/docs/operate/recovery.md"),
        Security = MarkdownPage.Read("src/docs/operate/security.md");

    [ToolFact("/usr/bin/unshare", "/usr/bin/openssl", "/usr/sbin/useradd")]
    public async Task A_lost_site_is_restored_elsewhere_and_returns_with_all_writes()
    {
        if (await new Command("ip", "link").Under(ServerNetwork.Namespaces).RunAsync() is (not 0, var refusal))
            throw new MissingException($"This needs root, iproute2 and Linux's namespaces. {refusal}");
        using var logs = new FolderOfFiles();
        using var run = Command.For(typeof(Program).Assembly, Mode, logs.Folder)
            .Under(ServerNetwork.Namespaces).Start();

        var errors = run.StandardError.ReadToEndAsync();
        var output = await run.StandardOutput.ReadToEndAsync();
        await run.WaitForExitAsync();

        Assert.True(run.ExitCode == 0, output + await errors);
    }

    internal static async Task RunAsync(string logs)
    {
        ServerNetwork.ExitWhenInputEnds();
        var hosts = new ServiceHosts([.. First, .. Second], logs);
        await SetUpAsync(hosts);
        await using var before = new SteadyWriter(await ConnectAsync(), "before", Pause);

        foreach (var host in First) await hosts.RunOnAsync(host, Recovery.BlockWith("mount --bind"));
        var promised = await WaitForBackupAsync(hosts, before);
        await hosts.KillAsync(First);

        await RestoreElsewhereAsync(hosts);
        await Assert.ThrowsAsync<SessionExpiredException>(before.SomeMoreAsync);
        var client = await ConnectAsync();
        var restored = (await client.GetChildrenAsync("/")).Names;
        Assert.Empty(before.Acknowledged.Take(promised).Except(restored));

        await using var after = new SteadyWriter(client, "after", Pause);
        foreach (var host in First) await hosts.RunOnAsync(host, Recovery.BlockWith("/var/lib/zab.lost"));
        await hosts.RunAsync($"{Login}\n{Recovery.BlockWith("--can-stop")}");
        await WaitUntilServingAsync(hosts, First);
        await WaitForBackupAsync(hosts, after);
        await after.StopAsync();

        Assert.DoesNotContain("spare", await hosts.RunAsync($"{Login}; zab members list"));
        Assert.Empty(restored.Concat(after.Acknowledged).Except((await client.GetChildrenAsync("/")).Names));
    }

    private static async Task SetUpAsync(ServiceHosts hosts)
    {
        await hosts.RunAsync(Production.BlockWith("zab init"));
        // The shipped limits would let a busy machine cause elections.
        await hosts.RunAsync($"echo {FixtureSettings.SlowFailover} | tee -a zab-setup/server-*/zab.conf");
        foreach (var host in First)
        {
            await CopySettingsAsync(hosts, host);
            await hosts.RunOnAsync(host, Production.BlockWith("useradd"));
        }
        await WaitUntilServingAsync(hosts, First);
        await hosts.RunAsync($"{Login}\n{Production.BlockWith("zab create")}");
    }

    private static async Task RestoreElsewhereAsync(ServiceHosts hosts)
    {
        foreach (var host in Second)
        {
            await CopySettingsAsync(hosts, host);
            await hosts.RunAsync($"cd zab-setup/ca\n{Security.BlockWith("-out zab1.crt").Replace("zab1", host)}");
            await hosts.RunOnAsync(host, $"""
                cp zab-setup/ca/{host}.pem /etc/zab/server.pem
                sed -i s/@zab/@spare/ /etc/zab/zab.conf
                {Production.BlockWith("useradd").Replace(Start, "")}
                """);
        }
        await hosts.RunAsync("ssh zab1 tar -cC /mnt/backups/zab . | ssh spare1 tar -xC /var/backups/zab");
        await hosts.RunOnAsync("spare1", Recovery.BlockWith("zab restore /var/backups/zab"));
        foreach (var host in Second) await hosts.RunOnAsync(host, Start);
        await WaitUntilServingAsync(hosts, Second);
    }

    private static Task<string> CopySettingsAsync(ServiceHosts hosts, string host) =>
        hosts.RunAsync(Production.BlockWith("scp").Replace("server-1", $"server-{host[^1]}").Replace("zab1", host));

    /// <summary>Waits until the first host's backups have a new write. Returns the number of writes up to it.</summary>
    private static async Task<int> WaitForBackupAsync(ServiceHosts hosts, SteadyWriter writer)
    {
        await writer.SomeMoreAsync();
        // The list may be adding its last entry.
        var count = writer.Acknowledged.Count - 1;
        await hosts.RunOnAsync(
            "zab1",
            $"until zab inspect /mnt/backups/zab --get /orders/{writer.Acknowledged[count - 1]}; do sleep 2; done");
        return count;
    }

    private static Task<string> WaitUntilServingAsync(ServiceHosts hosts, string[] site) => Poll.ForAsync(
        () => hosts.RunAsync($"{Login}; zab status --servers {Servers(site)} || true"),
        static status => Regex.Count(status, @"(?m)^.*:2281 .* (leader|follower) ") == 3, Hang.Limit, 2000);

    private static string Servers(string[] hosts) =>
        string.Join(',', hosts.Select(static host => $"{host}.example.com:2281"));

    private static Task<ZabClient> ConnectAsync()
    {
        const string Clients = $"{ServiceHosts.Folder}/zab-setup/clients";
        return ZabClient.ConnectAsync($"{Servers([.. First, .. Second])}/orders", new ZabClientOptions
        {
            Tls = new ZabTlsOptions($"{Clients}/ca.pem", $"{Clients}/orders.pem"),
            SessionTimeout = TimeSpan.FromSeconds(40),
        });
    }
}
