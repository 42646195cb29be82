using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests.Simulation.Scenarios;

/// <summary>Clients add one each to a counter. Every add counts once, and returns a number of its own.</summary>
internal sealed class Counting(Stage stage)
{
    private const string Path = "/counter";

    private readonly HashSet<long> _sums = [];
    private int _unknown;

    /// <summary>Adds in bursts, while another client sometimes updates.</summary>
    public static async Task CounterAsync(Stage stage)
    {
        var counting = new Counting(stage);
        await stage.AllAsync([.. Enumerable.Range(0, 4).Select(_ => AddAsync(new Place(stage))), DisturbAsync()]);
        await counting.CheckTotalAsync();

        async Task AddAsync(Place place)
        {
            while (!stage.IsOver)
            {
                var process = await place.ProcessAsync();
                var burst = Enumerable.Range(0, stage.Chance.Next(1, 3));
                await Task.WhenAll(burst.Select(_ => counting.AddAsync(process)));
                await stage.Pass(process, 1, 300_000);
            }
        }

        async Task DisturbAsync()
        {
            var place = new Place(stage);
            while (!stage.IsOver)
            {
                var process = await place.ProcessAsync();
                await counting.UpdateAsync(process, static () => { });
                await stage.Pass(process, 1_000_000, 6_000_000);
            }
        }
    }

    /// <summary>A compare-and-set succeeds while many clients add without a pause.</summary>
    public static async Task UpdateBesideLoopsAsync(Stage stage)
    {
        const int Loops = 16, MaxAttempts = 150;
        var (counting, isDone, mostAttempts) = (new Counting(stage), false, 0);
        await stage.AllAsync([.. Enumerable.Range(0, Loops).Select(_ => LoopAsync(new Place(stage))), UpdateAsync()]);
        await counting.CheckTotalAsync();
        if (mostAttempts > MaxAttempts)
            throw new InvalidOperationException($"An update was starved for over {MaxAttempts} attempts.");

        async Task LoopAsync(Place place)
        {
            while (!isDone && mostAttempts <= MaxAttempts)
            {
                var process = await place.ProcessAsync();
                await counting.AddAsync(process);
                await Stage.Pass(process, 1);
            }
        }

        async Task UpdateAsync()
        {
            var place = new Place(stage);
            for (var updates = 0; updates < 3;)
            {
                var (process, attempts) = (await place.ProcessAsync(), 0);
                await Stage.Pass(process, 50_000);
                if (counting._sums.Count < 5 * Loops) continue;
                await counting.UpdateAsync(process, () => mostAttempts = Math.Max(mostAttempts, ++attempts));
                updates++;
            }
            isDone = true;
        }
    }

    private Task AddAsync(Process process) => CountAsync(process, () => new ZabCounter(process.Zab, Path).AddAsync());

    private Task UpdateAsync(Process process, Action attempted) => CountAsync(process, async () =>
    {
        var updated = await new ZabValue(process.Zab, Path).UpdateAsync(data =>
        {
            attempted();
            return AddToNumber.Format(AddBatch.Parse(Path, data) + 1);
        });
        return AddBatch.Parse(Path, updated.Data);
    });

    private Task CountAsync(Process process, Func<Task<long>> addAsync) => Work.KeepOnAsync(process, stage, async () =>
    {
        var lowest = _sums.Count + 1;
        _unknown++;
        var sum = await addAsync();
        _unknown--;
        if (sum < lowest || !_sums.Add(sum))
            throw new InvalidOperationException($"An add after {lowest - 1} others returned {sum}, which was taken.");
    }, alsoUnsure: true);

    private async Task CheckTotalAsync()
    {
        while (!stage.IsOver) await stage.PassSecondsAsync(1);
        var last = await stage.StartAsync();
        await last.Zab.SyncAsync();
        var total = await new ZabCounter(last.Zab, Path).GetAsync();
        if (total < _sums.Max() || total > _sums.Count + _unknown)
            throw new InvalidOperationException($"{_sums.Count} to {_sums.Count + _unknown} additions gave {total}.");
        await stage.NothingIsLeftAsync(Path);
    }
}
