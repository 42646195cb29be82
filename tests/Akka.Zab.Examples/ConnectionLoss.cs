namespace Akka.Zab.Examples;

/// <summary>Safe retries when the connection is lost before a write is answered.</summary>
public class ConnectionLoss(Ensembles ensembles) : Example(ensembles)
{
    [Theory, MemberData(nameof(Everywhere))]
    public async Task Create_exactly_once(Via via)
    {
        await using var zab = await ConnectAsync(via);

        var options = new CreateOptions
        {
            Mode = CreateMode.PersistentSequential,
            Parents = MissingParents.Create,
            Protected = true, // adds a unique prefix, by which the znode is found after a reconnect
        };
        var order = await zab.CreateAsync("/orders/order-", Bytes("3 apples"), options, ct);

        Assert.EndsWith("-order-0000000000", order.Path);
    }

    [Theory, MemberData(nameof(Everywhere))]
    public async Task Retry_a_conditional_write(Via via)
    {
        await using var zab = await ConnectAsync(via);
        await zab.CreateAsync("/limit", Bytes("10"), cancellation: ct);

        var version = (await zab.GetDataAsync("/limit", cancellation: ct)).Stat.Version;
        while (true)
        {
            try
            {
                await zab.SetDataAsync("/limit", Bytes("20"), version, ct);
                break;
            }
            catch (ConnectionLossException)
            {
                // Retrying is safe: if the write was applied, the version no longer matches.
            }
            catch (BadVersionException)
            {
                break; // an earlier attempt or another client changed the znode: read it, and decide
            }
        }

        Assert.Equal("20", Text((await zab.GetDataAsync("/limit", cancellation: ct)).Data));
    }
}
