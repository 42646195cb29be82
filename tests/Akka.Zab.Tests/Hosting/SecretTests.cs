using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Remoting;

namespace Akka.Zab.Tests.Hosting;

/// <summary>Servers that prove to each other that they know the secret, over TCP on loopback.</summary>
[Trait("Tier", "System")]
public sealed class SecretTests : IDisposable
{
    private const string Secret = "secret = \"a secret of the ensemble\"";

    /// <summary>The sync limit is long, so that a pause of this process cannot cause an election.</summary>
    private readonly LocalEnsemble _ensemble = new($"{Secret}, sync-limit = 150");

    public void Dispose() => _ensemble.Dispose();

    [Fact]
    public async Task Servers_with_the_same_secret_serve_across_a_restart()
    {
        await _ensemble.StartAllAsync();
        var leader = await _ensemble.LeaderAsync();
        await _ensemble.StopAsync(leader);
        _ensemble.Start(leader);
        await _ensemble.AllServeAsync(1, 2, 3);
        await using var client = await ZabClient.ConnectAsync(_ensemble.Servers[leader], []);
        await client.CreateAsync("/a", []);
    }

    /// <summary>A member without the adapter behaves on the wire like a server of an earlier release.</summary>
    [Fact]
    public async Task Members_enable_the_adapter_one_at_a_time_while_the_others_serve()
    {
        await _ensemble.StartAllAsync();
        for (var id = 1; id <= 3; id++)
        {
            await _ensemble.StopAsync(id);
            _ensemble.Servers[id] = ActorSystem.Create("zab", _ensemble.ConfigOf(id).WithFallback(MemberAdapter.Settings));
            await _ensemble.AllServeAsync(1, 2, 3);
            Assert.NotNull(GuardedTransport.GuardOf(_ensemble.Servers[id]));
            await using var client = await ZabClient.ConnectAsync(_ensemble.Servers[id], []);
            await client.CreateAsync($"/{id}", []);
        }
    }

    /// <summary>Only two servers run, so they serve only if those of two consecutive steps accept each other.</summary>
    [Fact]
    public async Task A_secret_is_introduced_and_then_changed_one_server_at_a_time()
    {
        const string first = "the first secret of all", second = "the secret that replaces it";
        (string Own, string Accepted)[] steps =
            [("", ""), ("", first), (first, "none"), (first, ""), (first, second), (second, first), (second, "")];
        await _ensemble.StartAllAsync();
        for (var id = 1; id <= 3; id++) await _ensemble.StopAsync(id);

        foreach (var (index, (own, accepted)) in steps.Index())
        {
            var id = (index % 2) + 1;
            if (index > 1) await _ensemble.StopAsync(id);
            var secrets = Configuration.ConfigurationFactory.ParseString(
                $"akka.zab {{ secret = \"{own}\", accepted-secret = \"{accepted}\" }}");
            _ensemble.Servers[id] = ActorSystem.Create(
                "zab", secrets.WithFallback(_ensemble.ConfigOf(id)).WithFallback(MemberAdapter.Settings));
            if (index == 0) continue;
            await _ensemble.AllServeAsync(1, 2);
            await using var client = await ZabClient.ConnectAsync(_ensemble.Servers[id], []);
            await client.CreateAsync($"/{index}", []);
        }
    }

    [Theory]
    [InlineData("\"\"", true)]
    [InlineData("\"a second secret of 16 characters\"", true)]
    [InlineData("none", false)]
    public void Only_the_word_none_admits_servers_without_a_secret(string accepted, bool isRequired) =>
        Assert.Equal(isRequired, ZabSettings.Read($"akka.zab {{ {Secret}, accepted-secret = {accepted} }}").Secrets.IsRequired);

    [Theory]
    [InlineData(
        "secret = \"another secret of 16 characters\"", "its akka.zab.secret differs from that of this server",
        "differs from that of this server")]
    [InlineData("", "it has no akka.zab.secret, and this one has one", "and this one has none")]
    public async Task A_server_without_the_secret_is_kept_out_and_both_sides_say_why(string own, string here, string there)
    {
        for (var id = 1; id <= 3; id++) StartWithLog(id);
        await _ensemble.AllServeAsync(1, 2, 3);
        await _ensemble.StopAsync(3);
        await _ensemble.AllServeAsync(1, 2);
        var leader = Zab.Get(_ensemble.Servers[await _ensemble.LeaderAsync()]);
        var epoch = (await leader.StatusAsync()).Epoch;
        StartWithLog(3, own);

        await Task.WhenAny(WarningAsync(1, here), WarningAsync(2, here)).Unwrap().WaitAsync(Hang.Limit);
        await WarningAsync(3, there).WaitAsync(Hang.Limit);
        Assert.False(Zab.Get(_ensemble.Servers[3]).WhenServingAsync().IsCompleted);
        var status = await leader.StatusAsync();
        Assert.Equal((epoch, 1), (status.Epoch, status.SyncedFollowers));
    }

    /// <summary>Records the log from the start, because a refusal is not logged again at once.</summary>
    private void StartWithLog(int id, string? own = null) =>
        _ensemble.Servers[id] = ActorSystem.Create("zab", KeptLog.AddTo(_ensemble.ConfigOf(id, own)));

    private Task WarningAsync(int id, string text) => KeptLog.WaitForAsync(_ensemble.Servers[id], text);
}
