using System.Net;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using static Akka.Zab.Recipes.Tests.Locking.LockRecipes;

namespace Akka.Zab.Recipes.Tests.Locking;

/// <summary>The listing that follows a lock's create without waiting for its reply.</summary>
public sealed class FreeLockTests(Ensembles ensembles) : TestsOfEnsembles(ensembles)
{
    [Theory]
    [InlineData("mutex"), InlineData("read"), InlineData("election")]
    public async Task A_free_lock_takes_one_round_trip(string recipe)
    {
        await (await Client(Via.Wire)).CreateAsync("/l", []);
        using var relay = new PairingRelay(IPEndPoint.Parse(Ensembles.Address(Via.Wire)), hidesNodes: false);
        await using var zab = await ZabClient.ConnectAsync(relay.Address + Root, DenyOpenServer.Options);

        await using var hold = await AcquireAsync(zab, recipe, "/l", Patient);

        Assert.Equal(1, relay.Listings);
    }

    [Fact]
    public async Task A_listing_without_the_new_node_grants_nothing()
    {
        await using var held = await AcquireAsync(await Client(Via.Wire), "mutex", "/l", Patient);
        using var relay = new PairingRelay(IPEndPoint.Parse(Ensembles.Address(Via.Wire)), hidesNodes: true);
        await using var zab = await ZabClient.ConnectAsync(relay.Address + Root, DenyOpenServer.Options);
        await (await Client(Via.Wire)).CreateAsync("/m", []);

        Assert.Null(await new ZabMutex(zab, "/l").TryAcquireAsync(TimeSpan.Zero, Patient));

        Assert.Equal(2, relay.Listings);
    }

    /// <summary>Holds the reply to a create until a listing was sent. Can send the first listing to "/m".</summary>
    private sealed class PairingRelay(IPEndPoint server, bool hidesNodes) : FrameRelay(server)
    {
        private readonly TaskCompletionSource _listed = new();
        private int _listings;
        private volatile bool _hasCreated;

        public int Listings => Volatile.Read(ref _listings);

        protected override (Filter Request, Filter Reply) Open(long session) => (Request, Reply);

        private byte[] Request(byte[] frame)
        {
            const int GetChildren2 = 12, Create2 = 15;
            _hasCreated |= IntAt(frame, 4) == Create2;
            if (IntAt(frame, 4) != GetChildren2) return frame;
            if (Interlocked.Increment(ref _listings) == 1 && hidesNodes) frame[^2] = (byte)'m';
            _listed.TrySetResult();
            return frame;
        }

        private byte[]? Reply(byte[] frame) => !_hasCreated || _listed.Task.Wait(Hang.Limit) ? frame : null;
    }
}
