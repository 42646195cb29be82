using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Tree;

/// <summary>The znodes of evictions may exceed the tree's limit and hard quotas, within a bound.</summary>
public sealed class EvictionReserveTests
{
    private const int TreeLimit = 1 << 20;
    private const int RecordBytes = 200;
    private const string Folder = "/orders/leases";
    private const string FullTree = "";
    private const string CountQuota = "countHardLimit=10";
    private const string ByteQuota = "byteHardLimit=1000";

    private readonly Edits _edits = new() { Rules = new TreeRules { MaxBytes = TreeLimit, EnforceQuota = true } };

    public static TheoryData<string> Limits => [FullTree, CountQuota, ByteQuota];

    [Theory]
    [MemberData(nameof(Limits))]
    public void A_restarted_node_gets_its_znodes_and_evicts_many_nodes_at_once(string quota)
    {
        Fill(quota);

        Assert.IsType<CreatedReply>(_edits.Create(PathOf("node", 0), CreateMode.Ephemeral, new byte[30]));
        Assert.IsType<CreatedReply>(_edits.Create(PathOf("permit", 0), CreateMode.Ephemeral));
        Assert.IsType<CreatedReply>(_edits.Create($"{Folder}/fenced@1a", CreateMode.Ephemeral, new byte[40]));
        var evictions = Enumerable.Range(1, 50)
            .SelectMany(static node => Absent(PathOf("node", node)).Append(Record(node)));
        var multi = new Multi([new Check(PathOf("node", 0), -1), .. Absent(PathOf("evicted", 0)), .. evictions]);
        Assert.Equal(ZabError.Ok, ErrorOf(multi));

        static WriteRequest[] Absent(string path) => [new Create(path, null, Acl.Open), new Delete(path, -1)];
    }

    [Theory]
    [MemberData(nameof(Limits))]
    public void No_other_write_gets_the_reserve(string quota)
    {
        var refusal = Fill(quota);
        var record = Record(1);
        Assert.Equal(ZabError.Ok, ErrorOf(record));

        WriteRequest[] writes =
        [
            new Create($"{Folder}/lock", new byte[1], Acl.Open, CreateMode.Ephemeral),
            new Create($"{Folder}/not-evicted@1", new byte[1], Acl.Open),
            new Create($"{record.Path}/child", new byte[1], Acl.Open),
            new Create(PathOf("evicted", 2), new byte[4097], Acl.Open),
            new Multi([Record(2), new Create($"{Folder}/item", new byte[1], Acl.Open)]),
        ];

        Assert.All(writes, write => Assert.Equal(refusal, ErrorOf(write)));
    }

    [Theory]
    [InlineData(FullTree)]
    [InlineData(ByteQuota)]
    public void A_record_cannot_grow_in_the_reserve(string quota)
    {
        var refusal = Fill(quota);
        Assert.Equal(ZabError.Ok, ErrorOf(Record(1)));

        Assert.Equal(refusal, ErrorOf(new SetData(Record(1).Path, new byte[RecordBytes + 1], -1)));
    }

    [Fact]
    public void The_reserve_ends_an_eighth_above_the_limit_of_the_tree()
    {
        Fill(FullTree);

        Assert.Equal(ZabError.SystemError, RepeatUntilRefused(Record));
        Assert.InRange(TreeLimit + (TreeLimit / 8) - _edits.Tree.Footprint, 0, 1000);
    }

    [Theory]
    [InlineData(CountQuota, 0, "count=1010,")]
    [InlineData(ByteQuota, 4096, "bytes=263144")]
    public void The_reserve_ends_1000_znodes_or_256_KiB_above_a_hard_quota(string quota, int bytes, string usage)
    {
        Fill(quota);

        var refusal = RepeatUntilRefused(node => new Create(PathOf("node", node), new byte[bytes], Acl.Open));

        var stats = (DataReply)_edits.Tree.Read(new GetData("/zookeeper/quota/orders/zookeeper_stats"));
        Assert.Equal(ZabError.QuotaExceeded, refusal);
        Assert.Contains(usage, Encoding.UTF8.GetString(stats.Data!));
    }

    private static string PathOf(string kind, int node) => $"{Folder}/{kind}@orders@10.0.0.1:4053#{node}";

    private static Create Record(int node) => new(PathOf("evicted", node), new byte[RecordBytes], Acl.Open);

    /// <summary>Reaches the limit with items, and then with locks. Returns the error of a further write.</summary>
    private ZabError Fill(string quota)
    {
        _edits.Create("/orders");
        _edits.Create(Folder);
        _edits.Create("/zookeeper/quota/orders");
        _edits.Create("/zookeeper/quota/orders/zookeeper_limits", data: Encoding.UTF8.GetBytes(quota));
        _edits.Create("/zookeeper/quota/orders/zookeeper_stats");
        RepeatUntilRefused(static item => new Create($"/orders/item{item}", new byte[300], Acl.Open));
        return RepeatUntilRefused(static id => new Create($"/orders/{id}", [0], Acl.Open, CreateMode.Ephemeral));
    }

    /// <summary>Returns the first error; <see cref="ZabError.Ok"/> if 5,000 writes have none.</summary>
    private ZabError RepeatUntilRefused(Func<int, WriteRequest> write) =>
        Enumerable.Range(0, 5000).Select(write).Select(ErrorOf).FirstOrDefault(static error => error != ZabError.Ok);

    private ZabError ErrorOf(WriteRequest write) => _edits.Ask(write) switch
    {
        ErrorReply reply => reply.Error,
        MultiReply reply => reply.Error,
        _ => ZabError.Ok,
    };
}
