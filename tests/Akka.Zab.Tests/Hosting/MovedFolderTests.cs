using Akka.Actor;
using Akka.Zab.Client;

namespace Akka.Zab.Tests.Hosting;

/// <summary>A data folder that is moved away under a running server. Windows does not allow that.</summary>
[Trait("Tier", "System")]
public sealed class MovedFolderTests : IDisposable
{
    private readonly TestFolder _files = new();

    public void Dispose() => _files.Dispose();

    [Fact]
    public async Task A_single_server_refuses_writes_but_gives_a_backup_until_its_folder_is_back()
    {
        var (data, moved) = (Path.Combine(_files.FullName, "data"), Path.Combine(_files.FullName, "moved"));
        using var system = ActorSystem.Create("zab", FixtureSettings.MemberIn(data));
        await Zab.Get(system).WhenServingAsync().WaitAsync(Hang.Limit);
        await using (var earlier = await ZabClient.ConnectAsync(system, []))
            await earlier.CreateAsync("/before", []);

        Directory.Move(data, moved);

        await using var client = await ZabClient.ConnectAsync(system, []);
        Func<Task>[] writes =
        [
            () => client.CreateAsync("/lost", []), () => client.SetDataAsync("/before", [1]),
            () => client.MultiAsync([new Delete("/before")]),
        ];
        foreach (var write in writes)
            Assert.Equal(ZabError.SystemError, (await Assert.ThrowsAnyAsync<ZabException>(write)).Error);
        Assert.Empty((await client.GetDataAsync("/before", ReadConsistency.Linearizable)).Data!);
        Assert.True(await client.BackupAsync(new MemoryStream()) > 0);

        await Poll.UntilAsync(() => TryMoveBack(moved, data), Hang.Limit);

        await client.CreateAsync("/lost", []);
    }

    /// <summary>The history creates its missing folder again, at any time.</summary>
    private static bool TryMoveBack(string moved, string data)
    {
        try
        {
            if (Directory.Exists(data)) Directory.Move(data, $"{data}-{Guid.NewGuid():N}");
            Directory.Move(moved, data);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }
}
