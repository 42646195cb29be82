using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Protocol;
using Akka.Zab.Replica;
using Akka.Zab.Tree;

namespace Akka.Zab.TestKit.Probes;

/// <summary>Stands in for the replica and the sessions: applies what the peer commits, and answers the test's clients.</summary>
internal sealed class ProbeReplica(PeerDriver driver, Transactions transactions)
{
    private readonly SortedDictionary<long, IActorRef?> clients = [];
    private readonly Queue<Answer> answers = new();
    private ZnodeTree tree = ZnodeTree.Empty;
    private bool isServing;

    public void Read(ReadRequest read, IActorRef? client) =>
        driver.Deliver(
            "client", client, isServing ? MessageCopy.Of(tree.Read(read)) : new ErrorReply(ZabError.ConnectionLoss));

    public void Write(WriteRequest write, IActorRef? client)
    {
        var id = transactions.Register(write);
        clients.Add(id, client);
        var copy = new NumberedWrite(id, MessageCopy.Of(write));
        if (isServing)
            driver.Tell(new SubmitWrites(Transactions.SessionOf(driver.Id), [copy], Local: true));
        else
            Complete(id, new ErrorReply(ZabError.ConnectionLoss));
    }

    public void Receive(object message)
    {
        switch (message)
        {
            case ResetReplica reset:
                tree = reset.Tree;
                break;
            case CommitBatches commit:
                Apply(commit.Batches);
                break;
            case DeliverAnswers delivered:
                foreach (var answer in delivered.Answers)
                    answers.Enqueue(answer);
                ReleaseAnswers();
                break;
            case GetTree:
                driver.Tell(new TreeSnapshot(tree));
                break;
            case ServingChanged changed:
                isServing = changed.Serving;
                if (!isServing)
                    DisconnectClients();
                break;
        }
    }

    private void Apply(TxnBatch[] batches)
    {
        foreach (var txn in batches.SelectMany(TxnCodec.Decode))
        {
            var edit = tree.Edit();
            var reply = edit.Apply(txn);
            tree = edit.Commit();
            Complete(txn.Header.RequestId, reply);
            ReleaseAnswers();
        }
    }

    // An answer waits for the transactions that the leader had proposed before it.
    private void ReleaseAnswers()
    {
        while (answers.TryPeek(out var answer) && answer.After <= tree.LastZxid)
            Complete(answers.Dequeue().RequestId, answer.Reply);
    }

    private void DisconnectClients()
    {
        answers.Clear();
        foreach (var id in clients.Keys.ToArray())
            Complete(id, new ErrorReply(ZabError.ConnectionLoss));
    }

    private void Complete(long requestId, Reply reply)
    {
        if (clients.Remove(requestId, out var client))
            driver.Deliver("client", client, reply);
    }
}
