using Akka.Zab.Client;
using Akka.Zab.TestKit;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Akka.Zab.Extensions.Tests;

/// <summary>The server that the tests share; each has a znode of its own for its root.</summary>
public sealed class OneServer : IAsyncLifetime
{
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static int _root;

    private TestEnsemble _ensemble = null!;

    /// <summary>Where it is, without a chroot.</summary>
    public string Address => _ensemble.ConnectionString;

    public async Task InitializeAsync() => _ensemble = await TestEnsemble.StartAsync(settings: """
        akka.loglevel = WARNING
        akka.zab {
          tick-time = 200ms
          session-timeout.max = 4s
          sasl.users = [{ name = bob, password = "se cret" }]
        }
        """);

    public async Task DisposeAsync() => await _ensemble.DisposeAsync();

    /// <summary>A connection string whose root no other test uses; it exists.</summary>
    public async Task<string> RootAsync()
    {
        await using var zab = await ZabClient.ConnectAsync(Address);
        var root = $"/t{Interlocked.Increment(ref _root)}";
        await zab.CreateAsync(root, []);
        return Address + root;
    }

    /// <summary>A host to be, without logs and other sources.</summary>
    public static HostApplicationBuilder Builder()
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Logging.ClearProviders();
        return builder;
    }

    /// <summary>Waits until something is so.</summary>
    public static async Task UntilAsync(Func<Task<bool>> isSo)
    {
        using var patience = new CancellationTokenSource(Patience);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(5));
        while (!await isSo()) await timer.WaitForNextTickAsync(patience.Token);
    }

    /// <summary>Waits until something is so.</summary>
    public static Task UntilAsync(Func<bool> isSo) => UntilAsync(() => Task.FromResult(isSo()));
}

/// <summary>The tests that share the server.</summary>
[CollectionDefinition(Name)]
public sealed class OneServerCollection : ICollectionFixture<OneServer>
{
    public const string Name = "one server";
}
