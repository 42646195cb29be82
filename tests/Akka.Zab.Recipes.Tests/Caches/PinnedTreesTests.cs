using Akka.Zab.Client;
using Akka.Zab.Protocol;
using Akka.Zab.Replica;
using Akka.Zab.Tree;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Recipes.Tests;

/// <summary>The server's side of a cache's reads.</summary>
public class PinnedTreesTests
{
    private static readonly Reply Dropped = new ErrorReply(ZabError.ChangesForgotten);

    private readonly FakeTimeProvider _time = new();
    private readonly Proposer _proposer = new(ZnodeTree.Empty, 1);
    private readonly PinnedTrees _pins;
    private ZnodeTree _tree = ZnodeTree.Empty;

    public PinnedTreesTests()
    {
        _pins = new PinnedTrees(new TreeRules { MaxBytes = 64 << 20 }, _time);
        Write(new OpenSession(1, new byte[16], 10_000));
        Write(new Create("/a", [1], Acl.Open));
    }

    [Fact]
    public void A_pin_shows_one_version_to_its_own_connection_until_it_is_closed()
    {
        Read(PinStep.Open);
        Write(new Delete("/a"));
        Assert.Equal([1], Assert.IsType<DataReply>(Read(PinStep.Continue)).Data!);
        Assert.Equal(Dropped, Read(PinStep.Continue, connection: 2));
        Read(PinStep.Close);
        Assert.Equal(Dropped, Read(PinStep.Continue));
    }

    [Fact]
    public void Both_the_pinned_and_the_current_ACL_must_allow_a_read()
    {
        Read(PinStep.Open);
        Write(new SetAcl("/a", [new Acl(Permissions.Admin, "world", "anyone")]));
        Assert.Equal(new ErrorReply(ZabError.NoAuth), Read(PinStep.Continue));
        Read(PinStep.Open);
        Write(new SetAcl("/a", Acl.Open));
        Assert.Equal(new ErrorReply(ZabError.NoAuth), Read(PinStep.Continue));
    }

    [Fact]
    public void Pins_are_limited_in_number_and_age_and_end_with_their_connection()
    {
        for (var pin = 0; pin < 300; pin++) Read(PinStep.Open, pin);
        Assert.Equal(PinnedTrees.MaxPerConnection, _pins.Count);
        Read(PinStep.Open, connection: 2);
        _pins.Remove(1);
        Assert.Equal(1, _pins.Count);
        _time.Advance(PinnedTrees.Lifetime);
        Write(new SetData("/a", []));
        Assert.Equal(0, _pins.Count);
    }

    [Fact]
    public void Writes_beyond_the_budget_drop_all_pins_but_the_oldest()
    {
        for (var pin = 1; pin <= 3; pin++) Read(PinStep.Open, pin);
        for (var i = 0; i < 20; i++) Write(new SetData("/a", new byte[1_000_000]));
        Assert.Equal(1, _pins.Count);
        Assert.IsType<DataReply>(Read(PinStep.Continue));
    }

    [Fact]
    public void A_full_reply_ends_before_the_next_data_read()
    {
        Write(new SetData("/a", new byte[900_000]));
        ReadRequest[] pair = [new GetData("/a"), new GetChildren("/a")];
        var read = new PinnedRead(1, PinStep.Open, new MultiRead([.. pair, .. pair, .. pair]));
        var results = Assert.IsType<MultiReply>(_pins.Read(read, 1, Identities.None, _tree)).Results;
        Assert.Equal(
            [false, false, false, false, true, true],
            results.Select(result => result is ErrorReply { Error: PinnedRead.Skipped }));
    }

    private Reply Read(PinStep step, long pin = 1, int connection = 1)
    {
        var read = new PinnedRead(pin, step, new MultiRead([new GetData("/a")]));
        var reply = _pins.Read(read, connection, Identities.None, _tree);
        return reply is MultiReply multi ? multi.Results[0] : reply;
    }

    private void Write(WriteRequest write)
    {
        _proposer.Validate(new OriginWrite(1, 1, 1, write), 0, out _);
        var batch = _proposer.TakeBatch(out _);
        var edit = _tree.Edit();
        foreach (var txn in TxnCodec.Decode(batch)) edit.Apply(txn);
        _tree = edit.Commit();
        _pins.Committed([batch], _tree);
    }
}
