using Akka.Zab.Client;
using Akka.Zab.Protocol;
using Akka.Zab.Simulation.Disks;
using Akka.Zab.Simulation.Worlds;
using Akka.Zab.Tree;

namespace Akka.Zab.Simulation.Scripts;

/// <summary>
/// The invariants of a stage, under the names that <see cref="Safety"/> uses. They are checked inside actors, where
/// supervision would catch an exception, so the first violation is kept until the step ends.
/// </summary>
internal sealed class StageSafety
{
    private readonly SortedList<long, LoggedTxn> committed = [];
    private readonly Dictionary<int, (int Server, int Life)> leaders = [];
    private readonly List<(long After, long Before)> skipped = [];
    private readonly BatchEncoder encoder = new();
    private readonly Stage stage;
    private readonly WriteOrder writes;
    private string? violation;

    public StageSafety(Stage stage)
    {
        this.stage = stage;
        writes = new WriteOrder(what => violation ??= what);
    }

    public AcceptedLoss Loss { get; } = new();

    public IReadOnlyDictionary<long, LoggedTxn> Committed => committed;

    public void ThrowIfViolated()
    {
        if (violation is not null)
            throw new SimulationFailedException(violation);
    }

    public void ForcesRecovery(int server) => Loss.ForcesRecovery(committed.Keys, DurableAt(server).Holds);

    /// <summary>The connections through which a session has committed something.</summary>
    public int[] ConnectionsOf(long session) => [.. committed.Values
        .Where(txn => txn.Header.SessionId == session).Select(txn => RequestIds.ConnectionOf(txn.Header.RequestId))];

    public void Supersede(long session, int[] connections) =>
        Array.ForEach(connections, connection => writes.Supersede(session, connection));

    public void Leads(StageServer server, int epoch)
    {
        var self = (server.Id, server.Life);
        leaders.TryAdd(epoch, self);
        Holds(leaders[epoch] == self, "Leadership2", server, Zxid.Of(epoch, 0), "the epoch had another leader");
    }

    /// <summary>A server commits a transaction directly after the zxid <paramref name="previous"/>.</summary>
    public void Commits(StageServer server, long previous, LoggedTxn txn)
    {
        var zxid = txn.Header.Zxid;
        if (Loss.Includes(zxid))
            return;
        var skips = committed.Keys.Any(other => previous < other && other < zxid && !Loss.Includes(other));
        Holds(!skips, "PrefixConsistency", server, zxid, "it skips a committed transaction");
        if (!committed.TryAdd(zxid, txn))
        {
            var isSame = Encode(committed[zxid]).AsSpan().SequenceEqual(Encode(txn));
            Holds(isSame, "Agreement", server, zxid, "others committed another transaction");
            return;
        }

        writes.Commits(txn);
        var isSkipped = skipped.Exists(gap => gap.After < zxid && zxid < gap.Before);
        skipped.Add((previous, zxid));
        var isInPlace = !isSkipped && (committed.Keys[^1] == zxid || Loss.IsGiven(zxid));
        Holds(isInPlace, "PrefixConsistency", server, zxid, "others have skipped it");
        if (Loss.IsGiven(zxid))
            return;
        var holders = default(ServerSet);
        foreach (var other in stage.Servers)
        {
            // An acknowledgement may still be in flight from a disk that is wiped.
            if (stage.Disk(other.Id).WasWiped || DurableAt(other.Id).Holds(zxid))
                holders.Add(other.Id);
        }

        var isHeld = stage.EnsembleAt(server).Quorum.IsReachedBy(holders);
        Holds(isHeld, "Durability", server, zxid, "it is committed, and on no quorum of disks");
    }

    public void Answers(StageServer server, StageClient client, Request request, ClientOutput reply, bool isOldest)
    {
        Holds(isOldest, "ConnectionOrder", server, reply.Zxid, "a reply overtakes that of an earlier request");
        if (request is not (Create or SetData or Delete) || reply.Content is ErrorReply)
            return;
        var isCommitted = committed.TryGetValue(reply.Zxid, out var txn) && txn.Header.SessionId == client.SessionId
            && (request, txn.Body) is (Create, CreateTxn) or (SetData, SetDataTxn) or (Delete, DeleteTxn);
        Holds(isCommitted, "Acknowledged", server, reply.Zxid, "a client is told of a write that nobody committed");
    }

    private byte[] Encode(LoggedTxn txn)
    {
        encoder.Add(txn);
        return encoder.Finish().Bytes;
    }

    private DurableHistory DurableAt(int server)
    {
        var durable = new DurableHistory();
        foreach (var row in stage.Disk(server).Rows)
            durable.Apply(row);
        return durable;
    }

    private void Holds(bool condition, string property, StageServer server, long zxid, string what)
    {
        if (!condition)
            violation ??= $"{property} does not hold: server {server.Id}, {ScriptText.Of(zxid)}: {what}";
    }
}
