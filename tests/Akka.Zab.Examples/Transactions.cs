namespace Akka.Zab.Examples;

/// <summary>Transactions: all operations are applied, or none.</summary>
public class Transactions(Ensembles ensembles) : Example(ensembles)
{
    [Theory, MemberData(nameof(Everywhere))]
    public async Task Move_money_and_keep_a_record(Via via)
    {
        await using var zab = await ConnectAsync(via);
        await zab.CreateAsync("/checking", Bytes("5"), cancellation: ct);
        await zab.CreateAsync("/savings", Bytes("5"), cancellation: ct);
        await zab.CreateAsync("/log", null, cancellation: ct);

        await zab.Transaction()
            .Set("/checking", Bytes("2"), version: 0) // fails if the znode has changed since it was read
            .Set("/savings", Bytes("8"), out var savings, version: 0)
            .Create("/log/entry-", Bytes("3 to savings"), out var entry, CreateMode.PersistentSequential)
            .CommitAsync(ct);
        var entryPath = entry.Value.Path; // results are available after the commit

        Assert.Equal(1, savings.Value.Version);
        Assert.Equal("/log/entry-0000000000", entryPath);
    }

    [Theory, MemberData(nameof(Everywhere))]
    public async Task A_failure_names_the_operation_and_its_error(Via via)
    {
        await using var zab = await ConnectAsync(via);
        await zab.CreateAsync("/checking", Bytes("5"), cancellation: ct);

        var failure = await Assert.ThrowsAsync<ZabMultiException>(
            () => zab.Transaction().Set("/checking", Bytes("2")).Delete("/missing").CommitAsync(ct));

        Assert.Equal((1, "/missing"), (failure.Operation, failure.Path));
        Assert.IsType<NoNodeException>(failure.InnerException);
        Assert.Equal("5", Text((await zab.GetDataAsync("/checking", cancellation: ct)).Data));
    }
}
