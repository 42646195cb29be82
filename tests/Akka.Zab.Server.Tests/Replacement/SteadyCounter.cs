using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Server.Tests.Replacement;

/// <summary>Clients that keep adding one to the same counter.</summary>
internal sealed class SteadyCounter : IAsyncDisposable
{
    private const string Path = "/counter";

    private readonly ZabClient _reader;
    private readonly Task<List<long>[]> _sums;
    private volatile bool _isStopping;
    private int _unknown;

    public SteadyCounter(params ZabClient[] clients) =>
        (_reader, _sums) = (clients[0], Task.WhenAll(clients.Select(AddAsync)));

    /// <summary>Stops adding, and asserts that each add has counted once and returned a number of its own.</summary>
    public async Task StopAsync()
    {
        _isStopping = true;
        long[] sums = [.. (await _sums.WaitAsync(Hang.Limit)).SelectMany(static own => own)];
        Assert.Distinct(sums);
        Assert.InRange(await new ZabCounter(_reader, Path).AddAsync(0), sums.Max(), sums.Length + _unknown);
    }

    public async ValueTask DisposeAsync()
    {
        _isStopping = true;
        await ((Task)_sums.WaitAsync(Hang.Limit)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task<List<long>> AddAsync(ZabClient client)
    {
        var (counter, sums) = (new ZabCounter(client, Path), new List<long>());
        while (!_isStopping)
        {
            try
            {
                sums.Add(await counter.AddAsync());
            }
            catch (ConnectionLossException)
            {
                Interlocked.Increment(ref _unknown);
            }
        }
        return sums;
    }
}
