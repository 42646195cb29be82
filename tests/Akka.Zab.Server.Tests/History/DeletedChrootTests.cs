using System.Text.RegularExpressions;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Server.Tests.Znodes;

namespace Akka.Zab.Server.Tests.History;

/// <summary><c>zab undo</c> through a chroot that has been deleted.</summary>
public sealed class DeletedChrootTests(ScriptServer server) : IClassFixture<ScriptServer>
{
    private readonly ZabClient _zab = server.Client;
    private readonly string _parent = $"/{Guid.NewGuid():N}";

    private string Chroot => $"{_parent}/app";

    [Theory]
    [InlineData("/", 1_000_000, 2), InlineData("/a", 1_000_000, 2)]
    // Children that return in later transactions advance the restored counter.
    [InlineData("/", 1024, 4)]
    public async Task The_chroot_returns_with_its_sequence_counter(string path, int maxRequest, int number)
    {
        var point = await CreateAsync();
        await _zab.DeleteAsync(Chroot, recursive: true);

        var (exitCode, _, errors) = await UndoAsync(path, "--to", point, "--max-request", $"{maxRequest}");

        Assert.True(exitCode == 0, errors);
        Assert.Equal(700, (await _zab.GetDataAsync($"{Chroot}/a")).Stat.DataLength);
        var next = await _zab.CreateAsync($"{Chroot}/n-", [], CreateMode.PersistentSequential);
        Assert.EndsWith($"n-{number:D10}", next.Path);
    }

    [Fact]
    public async Task The_transaction_that_deleted_it_is_reversed()
    {
        await CreateAsync();
        await _zab.MultiAsync([new Delete($"{Chroot}/a"), new Delete($"{Chroot}/b"), new Delete(Chroot)]);
        var zxid = (await _zab.GetDataAsync(_parent)).Stat.ChildrenZxid;

        var (exitCode, _, errors) = await UndoAsync($"0x{zxid:x}");

        Assert.True(exitCode == 0, errors);
        Assert.NotNull(await _zab.ExistsAsync($"{Chroot}/b"));
    }

    [Theory]
    [InlineData("/", 1_000_000), InlineData("/", 1024), InlineData("/a", 1_000_000)]
    public async Task Without_its_parent_the_advised_command_brings_it_back(string path, int maxRequest)
    {
        var point = await CreateAsync();
        await _zab.DeleteAsync(_parent, recursive: true);

        var (exitCode, _, errors) = await UndoAsync(path, "--to", point, "--max-request", $"{maxRequest}");
        var advised = Regex.Match(errors, "zab (undo .*)").Groups[1].Value;
        var second = await InProcessCommand.RunAsync([.. advised.Split(' '), "--yes"]);

        Assert.Equal((ExitCode.Refused, 0), (exitCode, second.ExitCode));
        Assert.NotNull(await _zab.ExistsAsync($"{Chroot}/a"));
        Assert.Equal(path == "/", await _zab.ExistsAsync($"{Chroot}/b") is not null);
    }

    private async Task<string> CreateAsync()
    {
        await _zab.CreatePathAsync(Chroot);
        await _zab.CreateAsync($"{Chroot}/a", new byte[700]);
        return $"0x{(await _zab.CreateAsync($"{Chroot}/b", new byte[700])).Stat.CreatedZxid:x}";
    }

    private Task<(int ExitCode, string Output, string Errors)> UndoAsync(params string[] arguments) =>
        InProcessCommand.RunAsync(["undo", .. arguments, "--yes", "--servers", server.Address + Chroot]);
}
