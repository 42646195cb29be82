using System.Text;

namespace Akka.Zab.Examples;

/// <summary>
/// Base class of the examples: provides servers and clients. In an application, <see cref="ConnectAsync"/> is
/// <c>ZabClient.ConnectAsync("host1:2181,host2:2181/app")</c>, or the overload that takes an actor system.
/// </summary>
/// <remarks>
/// Each example runs over Akka messages, over the ZooKeeper protocol, and against Apache ZooKeeper. The manual in
/// src/docs quotes parts of them, and a test checks that the two stay identical.
/// </remarks>
public abstract class Example(Ensembles ensembles) : IAsyncLifetime, IClassFixture<Ensembles>
{
    private readonly CancellationTokenSource _shutdown = new(TimeSpan.FromSeconds(60));
    private Task<string>? _root;

    public static TheoryData<Via> Everywhere => Ensembles.All;

    public static TheoryData<Via> OverTheWire => Ensembles.OverTheWire;

    /// <summary>Stands for the application's cancellation token.</summary>
    protected CancellationToken ct => _shutdown.Token;

    /// <summary>Opens a client. All clients of one example share a tree that starts empty.</summary>
    protected async Task<ZabClient> ConnectAsync(Via via) => await ensembles.ConnectAsync(via, await RootAsync(via));

    /// <summary>Stands for <c>new ZabSessions("host1:2181,host2:2181/app")</c>.</summary>
    protected ZabSessions Sessions(Via via) => new(_ => ConnectAsync(via));

    /// <summary>Returns a connection string for this example's tree.</summary>
    protected async Task<string> ConnectStringAsync(Via via)
    {
        var root = await RootAsync(via);
        return ensembles.Address(via) + root;
    }

    private Task<string> RootAsync(Via via)
    {
        lock (_shutdown) return _root ??= ensembles.RootAsync(via);
    }

    protected static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    protected static string Text(byte[]? bytes) => Encoding.UTF8.GetString(bytes ?? []);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync()
    {
        _shutdown.Dispose();
        return Task.CompletedTask;
    }
}
