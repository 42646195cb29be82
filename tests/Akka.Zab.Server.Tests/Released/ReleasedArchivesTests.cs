using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Server.Tests.Admin;

namespace Akka.Zab.Server.Tests.Released;

/// <summary>
/// A history, a backup and an export of each release since 0.3. In each, <c>größe</c> was "one" and <c>gone</c>
/// existed. Then a logged-in client set the first to "two", and the second was deleted, in 0.4 as a subtree.
/// </summary>
[Trait("Tier", "System")]
public sealed class ReleasedArchivesTests : IDisposable
{
    private readonly TestFolder _folder = new("released");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("0.3", "größe=two", "zab.backup")]
    [InlineData("0.3", "größe=two", "history")]
    [InlineData("0.3", "gone=soon größe=one", "history", "--at", "0x100000007")]
    [InlineData("0.4", "größe=two", "zab.backup")]
    [InlineData("0.4", "größe=two", "history")]
    [InlineData("0.4", "gone= größe=one", "history", "--at", "0x10000000a")]
    [InlineData("0.5", "größe=two", "zab.backup")]
    [InlineData("0.5", "größe=two", "history")]
    [InlineData("0.5", "gone=soon größe=one", "history", "--at", "0x100000007")]
    [InlineData("0.6", "größe=two", "zab.backup")]
    [InlineData("0.6", "größe=two", "history")]
    [InlineData("0.6", "gone=soon größe=one", "history", "--at", "0x100000007")]
    [InlineData("0.7", "größe=two", "zab.backup")]
    [InlineData("0.7", "größe=two", "history")]
    [InlineData("0.7", "gone=soon größe=one", "history", "--at", "0x100000007")]
    [InlineData("0.8", "größe=two", "zab.backup")]
    [InlineData("0.8", "größe=two", "history")]
    [InlineData("0.8", "gone=soon größe=one", "history", "--at", "0x100000007")]
    [InlineData("0.9", "größe=two", "zab.backup")]
    [InlineData("0.9", "größe=two", "history")]
    [InlineData("0.9", "gone=soon größe=one", "history", "--at", "0x100000007")]
    [InlineData("0.10", "größe=two", "zab.backup")]
    [InlineData("0.10", "größe=two", "history")]
    [InlineData("0.10", "gone=soon größe=one", "history", "--at", "0x100000007")]
    [InlineData("0.11", "größe=two", "zab.backup")]
    [InlineData("0.11", "größe=two", "history")]
    [InlineData("0.11", "gone=soon größe=one", "history", "--at", "0x100000007")]
    [InlineData("0.12", "größe=two", "zab.backup")]
    [InlineData("0.12", "größe=two", "history")]
    [InlineData("0.12", "gone=soon größe=one", "history", "--at", "0x100000007")]
    [InlineData("0.13", "größe=two", "zab.backup")]
    [InlineData("0.13", "größe=two", "history")]
    [InlineData("0.13", "gone=soon größe=one", "history", "--at", "0x100000007")]
    public async Task A_backup_and_a_history_are_verified_and_restored(
        string release, string expected, params string[] source)
    {
        await ExtractAsync(release);
        var settings = $"akka.zab {{ server-id = 1, data-dir = \"{_folder}/data\" }}";
        await File.WriteAllTextAsync(At("zab.conf"), settings);

        Assert.StartsWith("Verified", await RunAsync("verify", At(source[0])));
        await RunAsync(["restore", At(source[0]), .. source[1..], "--config", At("zab.conf")]);

        await using var server = await AdminServer.StartAsync(settings);
        Assert.Equal(expected, await ValuesAsync(server));
    }

    [Theory]
    [InlineData("0.3", "digest:ann")]
    [InlineData("0.4", "digest:digest")]
    [InlineData("0.5", "digest:ann")]
    [InlineData("0.6", "digest:ann")]
    [InlineData("0.7", "digest:ann")]
    [InlineData("0.8", "digest:ann")]
    [InlineData("0.9", "digest:ann")]
    [InlineData("0.10", "digest:ann")]
    [InlineData("0.11", "digest:ann")]
    [InlineData("0.12", "digest:ann")]
    [InlineData("0.13", "digest:ann")]
    public async Task A_history_keeps_its_authors(string release, string author)
    {
        await ExtractAsync(release);

        // The transactions are printed as raw bytes, which only a process captures.
        var inspect = ZabProcess.CommandFor(["inspect", "history", "--transactions"]) with { Folder = _folder };

        Assert.Contains($"as \"{author}\" setData /app/größe \"two\"", await inspect.OutputAsync());
    }

    [Theory]
    [InlineData("0.3")]
    [InlineData("0.4")]
    [InlineData("0.5")]
    [InlineData("0.6")]
    [InlineData("0.7")]
    [InlineData("0.8")]
    [InlineData("0.9")]
    [InlineData("0.10")]
    [InlineData("0.11")]
    [InlineData("0.12")]
    [InlineData("0.13")]
    public async Task An_export_is_imported(string release)
    {
        await ExtractAsync(release);
        await using var server = await AdminServer.StartAsync();

        await RunAsync("import", At("export.json"), "--servers", server.Clients);

        Assert.Equal("größe=two", await ValuesAsync(server));
    }

    private static async Task<string> ValuesAsync(AdminServer server)
    {
        await using var zab = await ZabClient.ConnectAsync(server.Clients);
        var names = (await zab.GetChildrenAsync("/app")).Names.Order(StringComparer.Ordinal);
        return string.Join(' ', await Task.WhenAll(names.Select(
            async name => $"{name}={Encoding.UTF8.GetString((await zab.GetDataAsync($"/app/{name}")).Data!)}")));
    }

    private Task ExtractAsync(string release) =>
        ReleasedData.ExtractAsync($"{Release.Of(release).Commit}-archives.tar.br", _folder);

    private string At(string name) => Path.Combine(_folder, name);

    private static async Task<string> RunAsync(params string[] arguments)
    {
        var (exitCode, output, errors) = await InProcessCommand.RunAsync(arguments);
        Assert.True(exitCode == 0, output + errors);
        return output;
    }
}
