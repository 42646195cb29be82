using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Tree;

namespace Akka.Zab.Recipes.Tests.Simulation.Scenarios;

/// <summary>
/// Distant caches of a subtree that changes several times in every round trip. Transaction n sets the root and one of
/// the accounts, and replaces a znode by one with a new name, so the root's version determines the whole subtree.
/// </summary>
internal sealed class BusyCache(Stage stage)
{
    private const int Accounts = 40;
    private const long WriteEvery = 80_000, Delay = 150_000, LongestLag = 12_000_000, Calm = 30_000_000;

    private int _written;
    private long? _calmSince;

    private bool IsDone => stage.World.Now > _calmSince + Calm;

    public static Task RunAsync(Stage stage) => new BusyCache(stage).PlayAsync();

    private async Task PlayAsync()
    {
        var session = stage.Ensemble.NewSession();
        Submit(session, new OpenSession(session, new byte[16], int.MaxValue));
        string[] paths = ["/b", "/b/new0", .. Enumerable.Range(0, Accounts).Select(n => $"/b/{n}")];
        Submit(session, new Multi([.. paths.Select(path => new Create(path, [], Acl.Open))]));
        Write(session);
        await stage.AllAsync([ReadAsync(hasPins: true), ReadAsync(hasPins: false)]);
        await stage.NothingIsLeftAsync();
        foreach (var server in stage.Ensemble.Servers) server.EndSilentLinks();
        if (stage.Ensemble.Servers.Any(static server => server.Pins.Count > 0 || server.Watches.Count > 0))
            throw new InvalidOperationException("A pin or a watch is left.");
    }

    // The writes bypass the network, so that no fault gives the caches a quiet moment.
    private void Submit(long session, WriteRequest write) =>
        stage.Ensemble.Judge(stage.Ensemble.Servers[0], session, stage.Ensemble.NewRequest(), write);

    private void Write(long session)
    {
        if (stage.IsOver) _calmSince ??= stage.World.Now;
        if (IsDone) return;
        var n = ++_written;
        Submit(session, new Multi([
            new SetData("/b", []), new SetData($"/b/{(n - 1) % Accounts}", []),
            new Delete($"/b/new{n - 1}"), new Create($"/b/new{n}", [], Acl.Open)]));
        if (stage.World.IsFaulty && stage.Chance.Next(20) == 0)
            stage.Ensemble.Servers[stage.Chance.Next(Ensemble.ServerCount)].Pins.Clear();
        stage.World.After(WriteEvery, () => Write(session));
    }

    private async Task ReadAsync(bool hasPins)
    {
        var place = new Place(stage);
        var seenInTime = 0;
        while (!IsDone)
        {
            var process = await place.ProcessAsync();
            (process.Delay, process.HasPins) = (Delay, hasPins);
            try
            {
                await using var cache = await ZnodeCache.StartAsync(process.Zab, "/b");
                for (var seen = 0; !IsDone && !stage.HasExpired(process); await Stage.Pass(process, Delay))
                {
                    if (cache.Current["/b"].Version < seen) throw new InvalidOperationException("Back in time.");
                    seenInTime = seen = cache.Current["/b"].Version;
                    if (hasPins) CheckExact(cache.Current);
                }
                if (!IsDone) continue;
                await Stage.Pass(process, 20 * Delay);
                CheckExact(cache.Current);
                if (cache.Current["/b"].Version != _written) throw new InvalidOperationException("A write is missing.");
            }
            catch (SessionExpiredException)
            {
                stage.World.Note($"{process.Name} has lost its session");
            }
        }
        var lag = (_written - seenInTime) * WriteEvery;
        if (lag > (hasPins ? 20 * Delay : LongestLag))
            throw new InvalidOperationException($"A cache was {lag / 1000} ms behind; pins: {hasPins}.");
    }

    private static void CheckExact(IReadOnlyDictionary<string, CachedZnode> znodes)
    {
        var n = znodes["/b"].Version;
        if (znodes.Count != Accounts + 2 || !znodes.ContainsKey($"/b/new{n}")
            || Enumerable.Range(0, Accounts).Any(i => znodes[$"/b/{i}"].Version != (n + Accounts - 1 - i) / Accounts))
        {
            throw new InvalidOperationException($"The cache is not the subtree after transaction {n}.");
        }
    }
}
