using Akka.Zab.Client;

namespace Akka.Zab.Extensions;

/// <summary>The sessions of a host, for its service provider.</summary>
/// <param name="connect">Opens a session.</param>
/// <param name="monitor">Follows each attempt and each session.</param>
internal sealed class ZabClientProvider(Func<CancellationToken, Task<ZabClient>> connect, ConnectionMonitor monitor)
    : IZabClientProvider, IAsyncDisposable, IDisposable
{
    // A host that is disposed without a stop has only just cancelled its work.
    private static readonly TimeSpan WorkTimeout = TimeSpan.FromSeconds(1);

    private ShutdownOrder? _shutdownOrder;
    private Task? _deferredClose;

    /// <summary>One after the other.</summary>
    public ZabSessions Sessions { get; } =
        new(cancellation => monitor.FollowAsync(() => connect(cancellation))) { WarnsOnStandardError = false };

    /// <summary>The services that must stop before the session ends.</summary>
    public ShutdownOrder ShutdownOrder => LazyInitializer.EnsureInitialized(ref _shutdownOrder, () => new ShutdownOrder(DisposeAsync));

    public ConnectionMonitor Monitor => monitor;

    public ZabClient? Current => Sessions.Current;

    public ValueTask<ZabClient> GetAsync(CancellationToken cancellation = default) => Sessions.GetAsync(cancellation);

    /// <summary>Closes the session; after running work has ended, or its successor would run beside it.</summary>
    public ValueTask DisposeAsync() => new(ShutdownOrder.IsWorkRunning
        ? _deferredClose ??= Task.WhenAny(CloseAfterWorkAsync(), Task.Delay(WorkTimeout))
        : CloseAsync());

    /// <summary>For a container that is not disposed of asynchronously.</summary>
    public void Dispose() => PoolCompensation.Wait(DisposeAsync().AsTask());

    private async Task CloseAfterWorkAsync()
    {
        await ShutdownOrder.StopServicesAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await CloseAsync().ConfigureAwait(false);
    }

    private async Task CloseAsync()
    {
        await Sessions.DisposeAsync().ConfigureAwait(false);
        await monitor.FlushAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
