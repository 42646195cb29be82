using Akka.Zab.Client;

namespace Akka.Zab.Server.Tests;

[Trait("Tier", "System")]
public sealed class WatchRootTests
{
    [Fact]
    public async Task Watching_the_root_shows_its_descendants()
    {
        using var files = new FolderOfFiles();
        var port = FreePorts.One();
        var config = files.Write("zab.conf", $"akka.zab.client-port {{ host = 127.0.0.1, port = {port} }}");
        await using var server = ZabProcess.Start("server", "--config", config, "--data", Path.Combine(files.Folder, "data"));
        await FourLetterClient.WaitUntilServingAsync(port);
        await using var client = await ZabClient.ConnectAsync($"127.0.0.1:{port}");

        await using var watch = ZabProcess.Start("watch", "/", "--servers", $"127.0.0.1:{port}");
        await watch.LineAsync("/zookeeper/quota");
        await client.CreateAsync("/later", []);

        Assert.Contains("/later", await watch.LineAsync("later"));
    }
}
