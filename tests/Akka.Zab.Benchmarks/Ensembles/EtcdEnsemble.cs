using System.Net.Http.Json;
using System.Text.Json;

namespace Akka.Zab.Benchmarks.Ensembles;

/// <summary>etcd with its defaults: the program that ETCD_PROGRAM names, or else Debian's.</summary>
internal sealed class EtcdEnsemble(string folder) : Ensemble("etcd", folder, firstPort: 22379)
{
    public static readonly string Installed =
        Environment.GetEnvironmentVariable("ETCD_PROGRAM") is { Length: > 0 } program ? program : "/usr/bin/etcd";

    private static readonly HttpClient Http =
        new(new SocketsHttpHandler { UseProxy = false }) { Timeout = TimeSpan.FromSeconds(5) };

    /// <summary>The release, such as "etcd 3.4.23".</summary>
    public static async Task<string> ReleaseAsync() =>
        $"etcd {(await new Command(Installed, "--version").OutputAsync()).Split('\n')[0].Split(' ')[^1]}";

    /// <exception cref="NotSupportedException">Always: etcd does not report it.</exception>
    public override Task<long> LiveHeapAsync(int id) => throw new NotSupportedException("etcd does not report its live heap.");

    protected override void Configure(int id)
    {
        // All settings are command-line arguments.
    }

    protected override Command Program(int id)
    {
        var (client, peer) = ($"http://{Host(id)}", PeerOf(id));
        return new Command(
            [
                Installed, "--name", $"{id}", "--data-dir", Path.Combine(Folder(id), "data"),
                "--listen-client-urls", client, "--advertise-client-urls", client,
                "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
                "--initial-cluster", string.Join(',', Shape.Ids.Select(member => $"{member}={PeerOf(member)}")),
            ]);
    }

    protected override async Task<string?> ModeAsync(int id)
    {
        try
        {
            using var answer = await Http.PostAsJsonAsync($"http://{Host(id)}/v3/maintenance/status", new { });
            var status = await answer.Content.ReadFromJsonAsync<JsonElement>();
            return !status.TryGetProperty("leader", out var leader) ? null
                : leader.GetString() == status.GetProperty("header").GetProperty("member_id").GetString() ? "leader" : "follower";
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException or JsonException or KeyNotFoundException)
        {
            return null;
        }
    }

    private string PeerOf(int id) => $"http://{Address(id)}:{Port(id) + 100}";
}
