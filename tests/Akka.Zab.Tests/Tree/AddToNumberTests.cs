using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Tree;

/// <summary>What the leader makes of an add, and how it is stored.</summary>
public sealed class AddToNumberTests
{
    private const long Largest = (1L << 62) - 1;

    private readonly Edits _tree = new() { Rules = new TreeRules { EnforceQuota = true } };

    public AddToNumberTests() => _tree.Create("/n");

    [Theory]
    [InlineData("", 5, "5")]
    [InlineData("+007", -9, "-2")]
    [InlineData("4611686018427387903", Largest, "9223372036854775806")]
    [InlineData("-4611686018427387903", -Largest, "-9223372036854775806")]
    public void The_reply_and_the_znode_have_the_sum(string before, long amount, string after)
    {
        Set(before);

        var reply = Assert.IsType<DataReply>(_tree.Ask(new AddToNumber("/n", amount)));

        Assert.Equal((after, 2), (Encoding.ASCII.GetString(reply.Data!), reply.Stat.Version));
        Assert.Equal(reply.Data, Assert.IsType<DataReply>(_tree.Tree.Read(new GetData("/n"))).Data);
    }

    [Theory]
    [InlineData(null, 1)]
    [InlineData("many", 1)]
    [InlineData("1 ", 1)]
    [InlineData("4611686018427387904", 1)]
    [InlineData("-9223372036854775808", -1)]
    [InlineData("1", long.MaxValue)]
    [InlineData("-1", long.MinValue)]
    public void A_first_write_other_data_and_a_possible_overflow_are_refused(string? before, long amount)
    {
        if (before is not null) Set(before);

        Assert.Equal(ZabError.BadArguments, ErrorOf(new AddToNumber("/n", amount)));
    }

    [Theory]
    [InlineData(Permissions.Read, "1", ZabError.NoAuth)]
    [InlineData(Permissions.Write, "1", ZabError.NoAuth)]
    [InlineData(Permissions.Write, "secret", ZabError.NoAuth)]
    [InlineData(Permissions.Read | Permissions.Write, "1", ZabError.Ok)]
    public void An_add_needs_read_and_write(Permissions granted, string data, ZabError expected)
    {
        Set(data);
        _tree.Ask(new SetAcl("/n", [new Acl(granted, "world", "anyone")]));

        Assert.Equal(expected, ErrorOf(new AddToNumber("/n", 1)));
    }

    [Fact]
    public void Existence_version_and_quota_are_checked_as_for_a_set()
    {
        Set("8");
        _tree.Create("/zookeeper/quota/n");
        _tree.Create("/zookeeper/quota/n/zookeeper_limits", data: "count=-1,bytes=-1=;byteHardLimit=1"u8.ToArray());
        _tree.Create("/zookeeper/quota/n/zookeeper_stats");

        Assert.Equal(ZabError.NoNode, ErrorOf(new AddToNumber("/missing", 1)));
        Assert.Equal(ZabError.BadVersion, ErrorOf(new AddToNumber("/n", 1, Version: 2)));
        Assert.Equal(ZabError.Ok, ErrorOf(new AddToNumber("/n", 1, Version: 1)));
        Assert.Equal(ZabError.QuotaExceeded, ErrorOf(new AddToNumber("/n", 1)));
    }

    [Fact]
    public void A_multi_cannot_contain_an_add()
    {
        Set("1");

        Assert.Equal(ZabError.MarshallingError, ErrorOf(new Multi([new AddToNumber("/n", 1)])));
    }

    [Fact]
    public void An_add_is_stored_as_a_set_and_a_part_that_changes_nothing()
    {
        Set("1");
        _tree.Ask(new AddToNumber("/n", 1));
        var add = _tree.Log[^1];
        var parts = new MultiTxn([new SetDataTxn("/n", "2"u8.ToArray(), 2), new ReadmitTxn(0, 0)]);

        Assert.Equal(Encode(add with { Body = parts }).Bytes, Encode(add).Bytes);
        Assert.Equivalent(add.Body, Assert.IsType<SetDataTxn>(TxnCodec.Decode(Encode(add)).Single().Body));

        static TxnBatch Encode(LoggedTxn txn)
        {
            var encoder = new BatchEncoder();
            encoder.Add(txn);
            return encoder.Finish();
        }
    }

    [Fact]
    public void A_read_is_not_repeated_after_a_lost_add()
    {
        var lost = new LostWrites();
        lost.Add(new AddToNumber("/n", 1));

        Assert.Equal((true, false), (lost.MayAffect(new GetData("/n")), lost.MayAffect(new GetData("/m"))));
    }

    private void Set(string text) => _tree.Ask(new SetData("/n", Encoding.ASCII.GetBytes(text)));

    private ZabError ErrorOf(WriteRequest write) => (_tree.Ask(write) as ErrorReply)?.Error ?? ZabError.Ok;
}
