using System.Text;
using Akka.Zab.Client;

namespace Akka.Zab.Compatibility.Tests.Released;

/// <summary>
/// A history, a backup and an export of each release. In each, <c>größe</c> was "one" and <c>gone</c>
/// existed. Then a logged-in client set the first to "two", and the second was deleted, once as a subtree.
/// </summary>
[Trait("Tier", "System")]
public sealed class ReleasedArchivesTests : IDisposable
{
    private const string WithSubtree = "b2ceaa8a";

    private readonly TestFolder _folder = new("released");

    public void Dispose() => _folder.Dispose();

    /// <summary>Formats 1 and 2 had no history, backups or exports.</summary>
    public static TheoryData<string> Releases => new(ReleasedData.Commits.Except(["96f58f4", "2e507a0"]));

    [Theory]
    [MemberData(nameof(Releases))]
    public Task A_backup_is_verified_and_restored(string release) => RestoresAsync(release, "größe=two", "zab.backup");

    [Theory]
    [MemberData(nameof(Releases))]
    public Task A_history_is_verified_and_restored(string release) => RestoresAsync(release, "größe=two", "history");

    [Theory]
    [MemberData(nameof(Releases))]
    public Task A_history_is_restored_to_an_earlier_point(string release) => release == WithSubtree
        ? RestoresAsync(release, "gone= größe=one", "history", "--at", "0x10000000a")
        : RestoresAsync(release, "gone=soon größe=one", "history", "--at", "0x100000007");

    [Fact]
    public Task A_history_whose_last_change_is_in_a_linked_file_is_verified_and_restored() =>
        RestoresAsync(ReleasedData.Format4, "größe=two", "history");

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task A_history_keeps_its_authors(string release)
    {
        var author = release == WithSubtree ? "digest:digest" : "digest:ann";
        await ExtractAsync(release);

        // The transactions are printed as raw bytes, which only a process captures.
        var inspect = ZabProcess.CommandFor(["inspect", "history", "--transactions"]) with { Folder = _folder };

        Assert.Contains($"as \"{author}\" setData /app/größe \"two\"", await inspect.OutputAsync());
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task An_export_is_imported(string release)
    {
        await ExtractAsync(release);
        await using var server = await AdminServer.StartAsync();

        await RunAsync("import", At("export.json"), "--servers", server.Clients);

        Assert.Equal("größe=two", await ValuesAsync(server));
    }

    private async Task RestoresAsync(string release, string expected, params string[] source)
    {
        await ExtractAsync(release);
        var settings = $"akka.zab {{ server-id = 1, data-dir = \"{_folder}/data\" }}";
        await File.WriteAllTextAsync(At("zab.conf"), settings);

        Assert.StartsWith("Verified", await RunAsync("verify", At(source[0])));
        await RunAsync(["restore", At(source[0]), .. source[1..], "--config", At("zab.conf")]);

        await using var server = await AdminServer.StartAsync(settings);
        Assert.Equal(expected, await ValuesAsync(server));
    }

    private static async Task<string> ValuesAsync(AdminServer server)
    {
        await using var zab = await ZabClient.ConnectAsync(server.Clients);
        var names = (await zab.GetChildrenAsync("/app")).Names.Order(StringComparer.Ordinal);
        return string.Join(' ', await Task.WhenAll(names.Select(
            async name => $"{name}={Encoding.UTF8.GetString((await zab.GetDataAsync($"/app/{name}")).Data!)}")));
    }

    private Task ExtractAsync(string release) => ReleasedData.ExtractAsync($"{release}-archives.tar.br", _folder);

    private string At(string name) => Path.Combine(_folder, name);

    private static async Task<string> RunAsync(params string[] arguments)
    {
        var (exitCode, output, errors) = await InProcessCommand.RunAsync(arguments);
        Assert.True(exitCode == 0, output + errors);
        return output;
    }
}
