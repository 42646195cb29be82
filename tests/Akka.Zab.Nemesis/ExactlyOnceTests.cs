using Akka.Zab.Client;
using Akka.Zab.Simulation.Checking;
using Akka.Zab.Tree;

namespace Akka.Zab.Nemesis;

public sealed class ExactlyOnceTests
{
    [Theory]
    [InlineData(ZabError.Ok, null, 1, 2)]
    [InlineData(ZabError.ConnectionLoss, null, 1, 2)]
    [InlineData(ZabError.ConnectionLoss, null, 2)]
    [InlineData(ZabError.BadVersion, null, 2)]
    [InlineData(ZabError.Ok, ExactlyOnce.InOrder, 1, 1)]
    [InlineData(ZabError.ConnectionLoss, ExactlyOnce.InOrder, 2, 1)]
    [InlineData(ZabError.Ok, ExactlyOnce.Acknowledged, 2)]
    [InlineData(ZabError.Ok, ExactlyOnce.Acknowledged, 0, 1)]
    [InlineData(ZabError.BadVersion, ExactlyOnce.Refused, 1)]
    public void The_outcome_of_call_1_is_compared_with_the_log(ZabError outcome, string? rule, params int[] applied)
    {
        var log = applied.Select((number, i) => new Committed(0, new LoggedTxn(
            new TxnHeader(i + 1, 0, 0, 0), new SetDataTxn("/", WriteCall.Tag(7, number), i + 1)))).ToArray();
        var reply = outcome == ZabError.Ok ? ZnodeTree.Empty.Edit().Apply(log[0].Txn) : new ErrorReply(outcome);

        var violations = ExactlyOnce.Check([new WriteCall(7, 1, IsInvalid: false, reply)], log);

        Assert.Equal(rule, violations.SingleOrDefault()?.Rule);
    }
}
