using System.Text.Json.Serialization;

namespace Akka.Zab.Examples;

/// <summary>Settings that change while the application runs.</summary>
public partial class Configuration(Ensembles ensembles) : Example(ensembles)
{
    public sealed record Limits(int MailsPerHour);

    [JsonSerializable(typeof(Limits))]
    private sealed partial class Json : JsonSerializerContext;

    [Theory, MemberData(nameof(Everywhere))]
    public async Task Follow_typed_settings(Via via)
    {
        await using var sessions = Sessions(via);

        await using var limits = await ZabConfiguration<Limits>.StartAsync(sessions, "/mail", Json.Default.Limits, ct);

        await limits.UpdateAsync(current => new Limits((current?.MailsPerHour ?? 0) + 100), ct);

        await foreach (var current in limits.ReadAsync(ct)) // null while the znode is missing or empty
            if (current is { MailsPerHour: 100 }) break;

        Assert.Equal(new Limits(100), limits.Current);
    }

    [Theory, MemberData(nameof(Everywhere))]
    public async Task Watch_one_znode(Via via)
    {
        await using var zab = await ConnectAsync(via);
        await using var operations = await ConnectAsync(via);
        await operations.SetOrCreateAsync("/config/limit", Bytes("10"),
            new CreateOptions { Parents = MissingParents.Create }, ct);
        await zab.SyncAsync(ct);

        var limits = new List<string>();
        await foreach (var state in zab.WatchDataAsync("/config/limit", ct))
        {
            limits.Add(Text(state.Data));
            if (limits.Count == 2) break;
            await operations.SetDataAsync("/config/limit", Bytes("20"), cancellation: ct);
        }

        Assert.Equal(["10", "20"], limits);
    }
}
