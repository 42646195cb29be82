using Akka.Zab.Client;

namespace Akka.Zab.Repo.Tests.Platforms;

/// <summary>The program of another platform beside ours, with TLS. <c>.ci/run platforms</c> emulates Arm.</summary>
[Trait("Tier", "System")]
public sealed class MixedPlatformTests : IAsyncLifetime
{
    private const string OtherProgram = "ZAB_OTHER_PLATFORM";
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);

    // An emulated server pauses for seconds while it compiles.
    private static readonly string[] SlowTimers =
    [
        "--set", "akka.zab.failover-after=60s", "--set", "akka.zab.sync-limit=60", "--set", "akka.zab.init-limit=60",
    ];

    private readonly SecuredEnsemble _ensemble = new() { Launch = line => ZabProcess.Start([.. line, .. SlowTimers]) };

    private static string Other => Environment.GetEnvironmentVariable(OtherProgram)!;

    public Task InitializeAsync() => _ensemble.StartAsync();

    public async Task DisposeAsync() => await _ensemble.DisposeAsync();

    [OptInFact(OtherProgram)]
    public async Task It_follows_and_leads_and_its_folder_serves_here_after_a_kill()
    {
        await _ensemble.KillAsync(3);
        string[] written;
        await using (var other = ZabProcess.StartProgram(Other, ["server", "--config", ConfigOf(3), .. SlowTimers]))
        {
            await Poll.UntilAsync(() => other.HasExited || other.Output.Contains("serves after"), Timeout);
            Assert.False(other.HasExited, other.Transcript);
            await WriteAsync(1, "following");
            Assert.Equal(await ReadAsync(1), await ReadAsync(3));

            await _ensemble.RunAsync("lead", "--to", "3");
            await WriteAsync(3, "leading");

            Assert.Matches($"{_ensemble.ClientPort + 2} +leader", await _ensemble.RunAsync("status"));
            Assert.Equal(written = await ReadAsync(1), await ReadAsync(3));
        }

        await _ensemble.StartAsync(3);
        Assert.Equal(written, await ReadAsync(3));
        Assert.Empty(Directory.GetDirectories(_ensemble.PathOf("server-3/data"), "damaged-*"));
    }

    [OptInFact(OtherProgram)]
    public async Task Each_platform_restores_the_others_backup()
    {
        await WriteAsync(1, "saved");
        var (written, file) = (await ReadAsync(1), _ensemble.PathOf("zab.backup"));
        var (other, own) = (new Command(Other), ZabProcess.CommandFor([]));
        foreach (var (maker, restorer) in new[] { (other, own), (own, other) })
        {
            await new Command([.. maker.Line, "backup", file, .. _ensemble.Login]).OutputAsync();
            foreach (var id in SecuredEnsemble.Ids)
            {
                await _ensemble.KillAsync(id);
                Directory.Delete(_ensemble.PathOf($"server-{id}/data"), recursive: true);
            }

            await new Command([.. restorer.Line, "restore", file, "--sequence-jump", "0", "--config", ConfigOf(1)])
                .OutputAsync();

            await Task.WhenAll(SecuredEnsemble.Ids.Select(_ensemble.StartAsync));
            Assert.Equal(written, await ReadAsync(1));
        }
    }

    private string ConfigOf(int id) => _ensemble.PathOf($"server-{id}/zab.conf");

    private Task<ZabClient> ConnectAsync(int id) => ZabClient.ConnectAsync(
        $"127.0.0.1:{_ensemble.ClientPort + id - 1}",
        new ZabClientOptions
        {
            Tls = new ZabTlsOptions(_ensemble.PathOf("ca/ca.pem"), _ensemble.PathOf("admin/admin.pem")),
            SessionTimeout = TimeSpan.FromSeconds(40),
            AttemptTimeout = TimeSpan.FromSeconds(30),
            ConnectTimeout = Timeout,
        });

    /// <summary>Writes values of many lengths, because checksums and comparisons have code for each CPU.</summary>
    private async Task WriteAsync(int through, string name)
    {
        await using var zab = await ConnectAsync(through);
        await Task.WhenAll(Enumerable.Range(0, 300).Append(900_000).Select(length =>
        {
            var value = new byte[length];
            new Random(length).NextBytes(value);
            return zab.CreateAsync($"/{"aé語"[length % 3]}{name}{length}", value);
        }));
    }

    private async Task<string[]> ReadAsync(int through)
    {
        await using var zab = await ConnectAsync(through);
        await zab.SyncAsync();
        return await Task.WhenAll((await zab.GetChildrenAsync("/")).Names.Select(async name =>
        {
            var znode = await zab.GetDataAsync($"/{name}");
            return $"{name} {znode.Stat} {Convert.ToBase64String(znode.Data ?? [])}";
        }));
    }
}
