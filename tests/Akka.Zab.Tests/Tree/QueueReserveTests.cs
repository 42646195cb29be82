using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Tree;

/// <summary>The znodes with which consumers drain a queue may exceed a hard quota, within a bound.</summary>
public sealed class QueueReserveTests
{
    private readonly Edits _edits = new() { Rules = new TreeRules { EnforceQuota = true } };

    [Theory, InlineData("countHardLimit=5"), InlineData("byteHardLimit=10")]
    public void Consumers_wait_for_their_turn_and_claim_an_item(string limits)
    {
        Fill(limits);

        Assert.IsType<CreatedReply>(_edits.Create("/p/q/claims"));
        Assert.IsType<CreatedReply>(_edits.Create("/p/q/takers", CreateMode.Container));
        Assert.IsType<CreatedReply>(_edits.Create("/p/q/takers/lock-", CreateMode.EphemeralSequential, new byte[60]));
        Assert.IsType<CreatedReply>(_edits.Create("/p/q/claims/a", CreateMode.Ephemeral, new byte[17]));
    }

    [Theory]
    [InlineData("/p/q/items/b", CreateMode.Ephemeral, 0)]
    [InlineData("/p/q/claims/a", CreateMode.Persistent, 0)]
    [InlineData("/p/q/claims/a", CreateMode.Ephemeral, 2000)]
    [InlineData("/p/q/takers", CreateMode.Persistent, 1)]
    [InlineData("/p/other/claims", CreateMode.Persistent, 0)]
    [InlineData("/p/other/takers/lock", CreateMode.Ephemeral, 0)]
    public void No_other_znode_gets_the_reserve(string path, CreateMode mode, int bytes)
    {
        Fill("countHardLimit=5", "/p/q/claims", "/p/other", "/p/other/takers");

        Assert.Equal(new ErrorReply(ZabError.QuotaExceeded), _edits.Create(path, mode, new byte[bytes]));
    }

    [Fact]
    public void The_reserve_ends_before_that_of_evictions()
    {
        Fill("countHardLimit=5", "/p/q/takers");

        var created = Enumerable.Range(0, 2000)
            .Count(_ => _edits.Create("/p/q/takers/lock-", CreateMode.EphemeralSequential) is CreatedReply);

        Assert.Equal(500, created);
        Assert.IsType<CreatedReply>(_edits.Create("/p/evicted@node"));
    }

    private void Fill(string limits, params string[] more)
    {
        foreach (var path in (string[])["/p", "/p/q", "/p/q/items", .. more, "/zookeeper/quota/p"]) _edits.Create(path);
        _edits.Create("/p/q/items/a", data: new byte[10]);
        if (more is []) _edits.Create("/p/q/sent");
        _edits.Create("/zookeeper/quota/p/zookeeper_limits", data: Encoding.UTF8.GetBytes(limits));
        Assert.Equal(new ErrorReply(ZabError.QuotaExceeded), _edits.Create("/p/q/items/more", data: [1]));
    }
}
