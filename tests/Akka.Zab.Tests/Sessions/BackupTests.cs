using System.Text;
using Akka.Zab.Client;
using Akka.Zab.TestKit;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Sessions;

/// <summary>Backups over a client's connection to real members.</summary>
public class BackupTests
{
    // The digest of super:secret.
    private const string WithSuperuser = "akka.zab.acl.super-digest = \"super:lK75jTNcA+U9vtVEw5vB51mj/w4=\"";

    [Fact]
    public async Task A_backup_is_the_state_at_its_start_while_writes_continue()
    {
        await using var ensemble = await TestEnsemble.StartAsync(3, WithSuperuser);
        await using var writer = await ensemble.ConnectAsync();
        var follower = await ensemble.WaitForLeaderAsync() % 3 + 1;
        await using var admin = await LogInAsync(await ZabClient.ConnectAsync(ensemble.ConnectionStringOf(follower)));
        var value = new byte[900_000];
        new Random(1).NextBytes(value);
        foreach (var path in new[] { "/a", "/b", "/c" }) await writer.CreateAsync(path, value);
        var last = await writer.CreateAsync("/z", [0], CreateMode.Ephemeral);
        using var file = new Destination(async () =>
        {
            await writer.SetDataAsync("/z", [1]);
            Assert.NotNull(await admin.ExistsAsync("/z"));
        });

        var zxid = await admin.BackupAsync(file);

        var tree = SnapshotFile.Read(new MemoryStream(file.ToArray()));
        Assert.Equal((last.Stat.CreatedZxid, last.Stat.CreatedZxid), (zxid, tree.LastZxid));
        Assert.Equal(value, Assert.IsType<DataReply>(tree.Read(new GetData("/c"))).Data);
        Assert.Equal(last.Stat, Assert.IsType<StatReply>(tree.Read(new Exists("/z"))).Stat);
        Assert.True((await writer.ExistsAsync("/z"))?.Version > 10);
    }

    [Theory]
    [InlineData("", "super:")]
    [InlineData(WithSuperuser, "super:wrong")]
    [InlineData("akka.zab.acl.skip = on", "super:secret")]
    public async Task Only_the_superuser_gets_a_backup(string settings, string login)
    {
        await using var ensemble = await TestEnsemble.StartAsync(1, settings);
        await using var client = await LogInAsync(await ensemble.ConnectAsync(), login);
        using var file = new MemoryStream();

        Assert.Contains("akka.zab.acl.super-digest", (await Assert.ThrowsAsync<NoAuthException>(() => client.BackupAsync(file))).Message);
        Assert.Equal(0, file.Length);
    }

    [Fact]
    public async Task An_interrupted_backup_fails_and_the_next_one_is_complete()
    {
        await using var ensemble = await TestEnsemble.StartAsync(1, WithSuperuser);
        await using var client = await LogInAsync(await ensemble.ConnectAsync());
        using var disconnects = new Destination(() =>
        {
            ensemble.Disconnect(client);
            return Task.CompletedTask;
        });
        using var second = new MemoryStream();
        using var startsAnother = new Destination(() => client.BackupAsync(second));

        await Assert.ThrowsAsync<ConnectionLossException>(() => client.BackupAsync(disconnects));
        await Assert.ThrowsAsync<ConnectionLossException>(() => client.BackupAsync(startsAnother));

        Assert.Equal(ZnodeTree.Empty.Count, SnapshotFile.Verify(new MemoryStream(second.ToArray())).Znodes);
    }

    [Fact]
    public async Task An_embedded_client_takes_a_backup_and_can_release_one()
    {
        await using var ensemble = await TestEnsemble.StartAsync(1, WithSuperuser);
        await using var client = await LogInAsync(await ZabClient.ConnectAsync(ensemble.SystemOf(1)));
        using var file = new MemoryStream();

        Assert.IsType<BackupReply>(await client.CallAsync(new ReadBackup(-7, 0), default));
        Assert.IsType<ErrorReply>(await client.CallAsync(new ReadBackup(-7, 2), default));
        Assert.Empty(Assert.IsType<BackupReply>(await client.CallAsync(new ReadBackup(-7, ReadBackup.Release), default)).Bytes);
        Assert.IsType<ErrorReply>(await client.CallAsync(new ReadBackup(-7, 1), default));
        Assert.Equal(await client.BackupAsync(file), SnapshotFile.Verify(new MemoryStream(file.ToArray())).Zxid);
    }

    private static async Task<ZabClient> LogInAsync(ZabClient client, string login = "super:secret")
    {
        await client.AddAuthAsync("digest", Encoding.UTF8.GetBytes(login));
        return client;
    }

    private sealed class Destination(Func<Task> beforeEachWrite) : MemoryStream
    {
        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            await beforeEachWrite();
            await base.WriteAsync(buffer, cancellationToken);
        }
    }
}
