using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Server.Tests.Admin;

namespace Akka.Zab.Server.Tests.Released;

/// <summary>
/// A history, a backup and an export of 0.3. At <see cref="Earlier"/>, <c>größe</c> is "one" and <c>gone</c> is "soon".
/// Then <c>digest:ann</c> set the first to "two", and the second was deleted.
/// </summary>
[Trait("Tier", "System")]
public sealed class ReleasedArchivesTests : IAsyncLifetime
{
    const string Earlier = "0x100000007";

    readonly string _folder = Directory.CreateTempSubdirectory("zab-released-").FullName;

    public Task InitializeAsync() => ReleasedData.ExtractAsync("f43046f-archives.tar.br", _folder);

    public Task DisposeAsync()
    {
        Directory.Delete(_folder, recursive: true);
        return Task.CompletedTask;
    }

    [Theory]
    [InlineData("größe=two", "zab.backup")]
    [InlineData("größe=two", "history")]
    [InlineData("gone=soon größe=one", "history", "--at", Earlier)]
    public async Task A_backup_and_a_history_are_verified_and_restored(string expected, params string[] source)
    {
        var settings = $"akka.zab {{ server-id = 1, data-dir = \"{_folder}/data\" }}";
        await File.WriteAllTextAsync(Path.Combine(_folder, "zab.conf"), settings);

        Assert.StartsWith("Verified", await RunAsync("verify", source[0]));
        await RunAsync(["restore", .. source, "--config", "zab.conf"]);

        await using var server = await AdminServer.StartAsync(settings);
        Assert.Equal(expected, await ValuesAsync(server));
    }

    [Fact]
    public async Task A_history_keeps_its_authors() => Assert.Contains(
        "as \"digest:ann\" setData /app/größe \"two\"", await RunAsync("inspect", "history", "--transactions"));

    [Fact]
    public async Task An_export_is_imported()
    {
        await using var server = await AdminServer.StartAsync();

        await RunAsync("import", "export.json", "--servers", server.Clients);

        Assert.Equal("größe=two", await ValuesAsync(server));
    }

    static async Task<string> ValuesAsync(AdminServer server)
    {
        await using var zab = await ZabClient.ConnectAsync(server.Clients);
        var names = (await zab.GetChildrenAsync("/app")).Names.Order(StringComparer.Ordinal);
        return string.Join(' ', await Task.WhenAll(names.Select(
            async name => $"{name}={Encoding.UTF8.GetString((await zab.GetDataAsync($"/app/{name}")).Data!)}")));
    }

    Task<string> RunAsync(params string[] arguments) =>
        (ZabProcess.CommandFor(arguments) with { Folder = _folder }).OutputAsync();
}
