using Akka.Zab.Client;

namespace Akka.Zab.Extensions;

/// <summary>The sessions of a host, for its service provider.</summary>
/// <param name="connect">Opens a session.</param>
/// <param name="monitor">Follows each attempt and each session.</param>
internal sealed class ZabClientProvider(Func<CancellationToken, Task<ZabClient>> connect, ConnectionMonitor monitor)
    : IZabClientProvider, IAsyncDisposable, IDisposable
{
    private ShutdownOrder? _shutdownOrder;

    /// <summary>One after the other.</summary>
    public ZabSessions Sessions { get; } = new(cancellation => monitor.FollowAsync(() => connect(cancellation)));

    /// <summary>Applies if the sessions run over an actor system.</summary>
    public ShutdownOrder ShutdownOrder => LazyInitializer.EnsureInitialized(ref _shutdownOrder, () => new ShutdownOrder(DisposeAsync));

    public ConnectionMonitor Monitor => monitor;

    public ZabClient? Current => Sessions.Current;

    public ValueTask<ZabClient> GetAsync(CancellationToken cancellation = default) => Sessions.GetAsync(cancellation);

    public async ValueTask DisposeAsync()
    {
        await Sessions.DisposeAsync().ConfigureAwait(false);
        await monitor.FlushAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>For a container that is not disposed of asynchronously.</summary>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();
}
