namespace Akka.Zab.Repo.Tests.Containers;

/// <summary>The image runs as the Compose file says. <c>.ci/run containers</c> runs this.</summary>
[Trait("Tier", "System"), Collection(nameof(ImageCollection))]
public sealed class ImageTests(UnpackedImage image) : IDisposable
{
    internal const string Switch = "ZAB_CONTAINERS";

    private readonly FolderOfFiles _files = new();

    public void Dispose() => _files.Dispose();

    [OptInFact(Switch)]
    public async Task The_Compose_services_start_on_new_volumes_and_have_no_default_superuser()
    {
        var compose = new ComposeFile(_files, new Dictionary<string, string> { ["ZAB_SECRET"] = new('s', 16) });
        var services = compose.Services;
        Assert.All(services.Keys, name => Assert.Equal(image.Name, $"{services[name]["image"].Text}:latest"));
        var first = services["zab1"]["depends_on"].Keys.Single();
        var servers = services.Keys.Except([first]).Select(compose.Prepare).ToArray();
        // One server behaves as on a kernel without IPv6.
        servers[2] = servers[2] with
        {
            Variables = servers[2].Variables.Append(new("DOTNET_SYSTEM_NET_DISABLEIPV6", "1")).ToDictionary(),
        };
        await using var host = new ContainerHost(image, services.Keys, isIPv6: false);
        Assert.Equal(1, (await host.Exec(servers[0], "test", "-w", "/data").RunAsync()).ExitCode);

        Assert.Equal((0, ""), await host.RunAsync(compose.Prepare(first)));
        foreach (var server in servers) host.Start(server);

        foreach (var server in servers)
            await host.WaitForAsync(host.Exec(server, services[server.Name]["healthcheck"]["test"].Texts[1..]));
        await Zab("create /orders closed --acl ip:192.0.2.1:cdrwa").OutputAsync();
        Assert.Contains("superuser", (await Zab("backup /backups/manual.backup --auth admin:").RunAsync()).Output);
        await host.WaitForAsync(Zab("verify /backups"));

        Command Zab(string line) => host.Exec(servers[0], ["./zab", .. line.Split(' ')]);
    }
}
