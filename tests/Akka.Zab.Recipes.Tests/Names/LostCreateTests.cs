using System.Net;
using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Recipes.Tests.Contract;

namespace Akka.Zab.Recipes.Tests;

/// <summary>
/// Several tasks of one client create the same znode, and no server can tell what became of a request.
/// </summary>
public sealed class LostCreateTests(Ensembles ensembles) : TestsOfEnsembles(ensembles)
{
    [Theory, InlineData("name"), InlineData("membership")]
    public async Task Only_the_task_whose_create_succeeded_holds_the_znode(string recipe)
    {
        var other = await Client(Via.Wire);
        using var relay = new CountingRelay(IPEndPoint.Parse(Ensembles.Address(Via.Wire)));
        await using var link = new CutLink(recoversWrites: false);
        await using var zab = await link.ConnectAsync(relay, Root!, DenyOpenServer.Options);
        var earlier = await TryAsync("earlier", "first");
        var path = earlier!.Path.Replace("earlier", "report", StringComparison.Ordinal);
        await zab.SyncAsync();
        relay.DropsRepliesFrom = relay.Requests + 1;

        Task<Hold?>[] tries = [TryAsync("report", "first"), TryAsync("report", "second"), TryAsync("report", "third")];
        await other.WatchDataAsync(path, Patient).FirstAsync(static state => state.Exists);
        link.CutAt(1);
        var cutting = zab.SyncAsync();
        await link.LastAsync(TimeSpan.Zero, cutting);
        await link.AwaitAsync(Task.WhenAll(tries));

        Assert.NotNull(await tries[0]);
        Assert.Null(await tries[1]);
        Assert.Null(await tries[2]);
        Assert.Equal("first"u8.ToArray(), (await other.GetDataAsync(path)).Data);

        async Task<Hold?> TryAsync(string name, string owner)
        {
            try
            {
                return recipe == "name"
                    ? await new ZabNames(zab, "/n", owner).TryClaimAsync(name, Patient)
                    : await new ZabGroup(zab, "/g").JoinAsync(name, Encoding.UTF8.GetBytes(owner), Patient);
            }
            catch (NodeExistsException)
            {
                return null;
            }
        }
    }
}
