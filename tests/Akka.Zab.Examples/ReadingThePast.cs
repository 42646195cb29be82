namespace Akka.Zab.Examples;

/// <summary>History: who deleted a znode, and what it held.</summary>
public class ReadingThePast(Ensembles ensembles) : Example(ensembles)
{
    [Theory, MemberData(nameof(Everywhere))]
    public async Task Find_who_deleted_a_znode(Via via)
    {
        await using var zab = await ConnectAsync(via);
        await zab.AddAuthAsync("digest", Bytes("alice:secret"), ct);
        await zab.CreateAsync("/limits", Bytes("4000"), cancellation: ct);
        await zab.DeleteAsync("/limits", cancellation: ct);
        if (via == Via.ZooKeeper)
        {
            var refusal = await Assert.ThrowsAsync<HistoryUnavailableException>(() => zab.GetHistoryRangeAsync(ct));
            Assert.Equal(HistoryUnavailableReason.Unsupported, refusal.Reason);
            return;
        }

        var deletion = await zab.ReadHistoryAsync("/limits").FirstAsync(change => change.IsDeletion, ct);
        var culprit = $"{deletion.Time:u} {deletion.Address} {string.Join(' ', deletion.Identities)}";

        var before = await zab.GetDataAtAsync("/limits", HistoryPoint.FromZxid(deletion.Zxid - 1), ct);

        Assert.Contains("digest:alice", culprit);
        Assert.Equal("4000", Text(before.Data));
    }
}
