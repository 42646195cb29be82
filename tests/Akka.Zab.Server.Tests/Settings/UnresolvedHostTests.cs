namespace Akka.Zab.Server.Tests.Settings;

/// <summary>A server whose own host name is mistyped ends with that name and its setting.</summary>
[Trait("Tier", "System")]
public sealed class UnresolvedHostTests : IDisposable
{
    private const string Host = "zab1.mistyped.invalid";

    private readonly FolderOfFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData($"zab.members = [{{ id = 1, address = \"akka.tcp://zab@{Host}:4051\" }}]", "akka.zab.members")]
    [InlineData($"remote.dot-netty.tcp {{ hostname = {Host}, port = 0 }}", "akka.remote.dot-netty.tcp.hostname")]
    [InlineData($"zab.client-port.host = {Host}", "akka.zab.client-port.host")]
    public async Task The_error_names_the_host_and_its_setting(string line, string setting)
    {
        var file = _files.Write("zab.conf", $$"""
            akka.zab { secret = sixteen-letters-or-more, client-port { host = "127.0.0.1", port = 0 } }
            akka.{{line}}
            """);

        var (exitCode, output) =
            await ZabProcess.CommandFor(["server", "--config", file, "--data", _files.PathOf("data")]).RunAsync();

        Assert.Equal(1, exitCode);
        Assert.Matches($"zab: [^ ]*zab.conf, line 2[^/]*{setting} .*{Host}, which does not resolve", output);
        Assert.False(File.Exists(_files.PathOf("data/journal.db")));
    }
}
