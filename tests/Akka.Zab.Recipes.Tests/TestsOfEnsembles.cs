using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests;

/// <summary>
/// Tests with clients of the ensembles that all tests share: below a root of their own, over one way at a time, and ended
/// when the test has.
/// </summary>
public abstract class TestsOfEnsembles(Ensembles ensembles) : IClassFixture<Ensembles>, IAsyncLifetime
{
    private readonly CancellationTokenSource _timeout = new(Patience);
    private readonly List<ZabClient> _clients = [];

    public static TheoryData<Via> All => Ensembles.All;

    public static TheoryData<Via> OverTheWire => Ensembles.OverTheWire;

    /// <summary>The timeout that ends a test that hangs.</summary>
    protected static TimeSpan Patience => TimeSpan.FromSeconds(90);

    protected CancellationToken Patient => _timeout.Token;

    protected Ensembles Ensembles => ensembles;

    /// <summary>In the order in which they connected.</summary>
    protected IReadOnlyList<ZabClient> Clients => _clients;

    /// <summary>What all paths of the test's clients are below; null before the first has connected.</summary>
    protected string? Root { get; private set; }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var client in _clients) await client.DisposeAsync();
        _timeout.Dispose();
        GC.SuppressFinalize(this);
    }

    protected async Task<ZabClient> Client(Via via)
    {
        var client = await ensembles.ConnectAsync(via, await RootAsync(via));
        _clients.Add(client);
        return client;
    }

    protected async Task<string> RootAsync(Via via) => Root ??= await ensembles.RootAsync(via);

    /// <summary>Waits until a znode has that many children.</summary>
    protected async Task Children(ZabClient zab, string path, int count)
    {
        await foreach (var children in zab.WatchChildrenAsync(path, Patient))
            if ((children?.Names.Count ?? 0) == count) return;
    }
}
