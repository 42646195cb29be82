using Akka.TestKit;
using Akka.Zab.History;
using Akka.Zab.Protocol;
using Akka.Zab.Replica;
using Akka.Zab.Tests.Protocol;
using Akka.Zab.Tree;

namespace Akka.Zab.Examples.Protocols.Zab;

/// <summary>Runs the real protocol code as server 1. The test scripts servers 2 and 3, and server 1's disk.</summary>
public abstract class ServerOne : PeerTest
{
    private ZnodeTree tree = ZnodeTree.Empty;
    private bool diskIsSlow;
    private long given, written;

    internal Neighbour Server2 { get; private set; } = null!;

    internal Neighbour Server3 { get; private set; } = null!;

    /// <param name="history">The transactions on its disk.</param>
    /// <param name="promised">Its accepted epoch, if that is later than its history.</param>
    protected void StartServer1(long[] history, int promised = -1)
    {
        Journal.SetAutoPilot(new DelegateAutoPilot((_, message) =>
        {
            if (message is HistoryCommand command)
                given = command.Number;
            if (!diskIsSlow)
                written = given;
            Tell(new Durable(written));
            return AutoPilot.KeepRunning;
        }));
        Replica.SetAutoPilot(new DelegateAutoPilot((_, message) =>
        {
            if (message is CommitBatches commit)
                Apply(commit.Batches);
            else if (message is GetTree)
                Tell(new TreeSnapshot(tree));
            return AutoPilot.KeepRunning;
        }));
        Start(1, Zxid.Epoch(history.LastOrDefault()), promised, [.. history.Select(Neighbour.Transaction)]);
        Server2 = new Neighbour(2, Server(2), Peer);
        Server3 = new Neighbour(3, Server(3), Peer);
    }

    protected void DiskFallsBehind() => diskIsSlow = true;

    protected void DiskCatchesUp()
    {
        diskIsSlow = false;
        Tell(new Durable(written = given));
    }

    /// <summary>A client of server 1 opens a session, which is a write like any other.</summary>
    protected void Write() =>
        Tell(new SubmitWrites(1, [new NumberedWrite(1, new OpenSession(1, new byte[16], 4000))]));

    private void Apply(TxnBatch[] committed)
    {
        var edit = tree.Edit();
        foreach (var txn in committed.SelectMany(TxnCodec.Decode))
            edit.Apply(txn);
        tree = edit.Commit();
    }
}
