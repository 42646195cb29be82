using System.Globalization;

namespace Akka.Zab.Recipes.Tests.Processes;

/// <summary>
/// Holders in separate processes are killed, or paused or partitioned for longer than their session timeout. Another
/// contender must take over, no fencing token may repeat or be accepted out of order, and the old holder must recover.
/// <c>RECIPE_ROUNDS</c> sets the number of rounds; by default there is one, against Akka.Zab only. Each fault has its
/// own class, so that they run in parallel while they wait for sessions to expire.
/// </summary>
public abstract class ContestTests(Ensembles ensembles) : IClassFixture<Ensembles>, IAsyncLifetime
{
    protected static readonly TimeSpan SessionTimeout = TimeSpan.FromSeconds(1);

    private OneServer _server = null!;

    public static TheoryData<Via, string> Contests => Of(Rounds > 1 ? Ensembles.All : [Via.Akka, Via.Wire]);

    /// <summary>
    /// The transports that can go through a proxy; Akka messages are sent to the server's own address.
    /// </summary>
    public static TheoryData<Via, string> OverTheWire => Of(Rounds > 1 ? Ensembles.OverTheWire : [Via.Wire]);

    protected static int Rounds => int.TryParse(
        Environment.GetEnvironmentVariable("RECIPE_ROUNDS"), NumberStyles.None, CultureInfo.InvariantCulture, out var n)
        ? n
        : 1;

    // Both servers use the same protocol, so Apache ZooKeeper is only included in long runs.
    private static TheoryData<Via, string> Of(TheoryData<Via> ways)
    {
        var contests = new TheoryData<Via, string>();
        foreach (var row in (IEnumerable<object[]>)ways)
            foreach (var recipe in new[] { "mutex", "shared-lock", "semaphore", "election" })
                contests.Add((Via)row[0], recipe);
        return contests;
    }

    public async Task InitializeAsync() =>
        _server = await OneServer.StartAsync(OneServer.ShortSessions, OneServer.Remoting);

    public async Task DisposeAsync() => await _server.DisposeAsync();

    private protected async Task<Contest> StartAsync(Via via, string recipe)
    {
        var (address, root) = via == Via.ZooKeeper
            ? (ensembles.Address(via), await ensembles.RootAsync(via))
            : (via == Via.Akka ? _server.RemoteAddress : _server.Address, await _server.ChrootAsync());
        return await Contest.StartAsync(recipe, address, root, SessionTimeout);
    }

    // A process can be paused between checking its hold and using it, and its token is then rejected. More rejections
    // than this would indicate a bug.
    protected static void AssertFew(int refused) => Assert.InRange(refused, 0, 3 * Rounds);
}
