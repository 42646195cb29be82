using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Sessions;
using Akka.Zab.Tree;

namespace Akka.Zab.Simulation.Scripts;

/// <summary>A client that asks one thing after another, and remembers what came back.</summary>
internal sealed class StageClient(Stage stage, string name)
{
    private Connection? connection;
    private Connection? halfOpen;
    private int lastXid;

    public string Name => name;

    public long SessionId { get; private set; }

    public long LastZxid { get; private set; }

    public int TimeoutMs { get; set; } = 4000;

    public bool IsConnected => connection is { Session: not null };

    /// <summary>True if its open connection still owes it a reply.</summary>
    public bool IsWaiting => connection is { Unanswered.Count: > 0 };

    /// <summary>Everything that came back: replies by their xid, events with -1.</summary>
    public List<ClientOutput> Outputs { get; } = [];

    private byte[] Secret { get; set; } = [];

    /// <summary>Connects to a server; a connection that it had before is given up.</summary>
    public void Connect(StageServer server)
    {
        Leave();
        connection = new Connection(this, server, stage);
        var request = new Connect(SessionId, Secret, TimeoutMs, LastZxid);
        server.SessionsRef.Tell(new AttachClient(request, connection, "127.0.0.1:1"), ActorRefs.NoSender);
    }

    /// <summary>Connects to another server, and leaves the old connection half-open: its server notices nothing.</summary>
    public void MoveTo(StageServer server)
    {
        (halfOpen, connection) = (connection, null);
        Connect(server);
    }

    /// <summary>Lets a request arrive on the half-open connection, as if it had been sent before the move.</summary>
    public void SendLate(Request request)
    {
        var session = halfOpen?.Session ?? throw new ImpossibleStepException($"client {name} has no old connection");
        session.Tell(new ClientRequests([new NumberedRequest(++lastXid, request)]), ActorRefs.NoSender);
    }

    /// <summary>Returns the number that the reply will carry.</summary>
    public int Send(Request request)
    {
        var session = connection?.Session ?? throw new ImpossibleStepException($"client {name} is not connected");
        if (request is not Ping)
            connection.Unanswered.Add((lastXid + 1, request));
        session.Tell(new ClientRequests([new NumberedRequest(++lastXid, request)]), ActorRefs.NoSender);
        return lastXid;
    }

    /// <summary>The connection breaks; the session lives on.</summary>
    public void Leave()
    {
        connection?.Session?.Tell(new Detach(), ActorRefs.NoSender);
        connection = null;
    }

    /// <summary>The reply to a request, or null.</summary>
    public Reply? ReplyTo(int xid) => Outputs.Where(output => output.Xid == xid)
        .Select(output => (Reply)output.Content).FirstOrDefault();

    /// <summary>One connection. What comes from one that was given up is not heard any more.</summary>
    private sealed class Connection(StageClient client, StageServer server, Stage stage) : IClientSink
    {
        /// <summary>The connections through which the session has committed something.</summary>
        private readonly int[] earlier = [.. stage.AllCommitted.Values
            .Where(txn => txn.Header.SessionId == client.SessionId)
            .Select(txn => RequestIds.ConnectionOf(txn.Header.RequestId))];

        /// <summary>The requests without a reply, oldest first; pings are outside that order.</summary>
        public List<(int Xid, Request Request)> Unanswered { get; } = [];

        public IActorRef? Session { get; private set; }

        private bool IsOver => client.connection != this;

        public void Connected(Connected connected)
        {
            if (IsOver)
            {
                connected.Session.Tell(new Detach(), ActorRefs.NoSender);
                return;
            }

            server.HasActed = true;
            foreach (var number in earlier)
                stage.Safety.Writes.Supersede(connected.SessionId, number);
            Session = connected.Session;
            (client.SessionId, client.Secret) = (connected.SessionId, connected.Secret);
            client.Note("is connected");
        }

        public void Refused(DisconnectReason reason) => End($"is refused: {reason}");

        public void Disconnected(DisconnectReason reason) => End($"is disconnected: {reason}");

        public void Deliver(ClientOutput[] outputs)
        {
            if (IsOver)
                return;
            foreach (var output in outputs)
            {
                server.HasActed = true;
                if (Unanswered.FindIndex(request => request.Xid == output.Xid) is >= 0 and var index)
                {
                    Check(Unanswered[index].Request, output, isOldest: index == 0);
                    Unanswered.RemoveAt(index);
                }

                client.Outputs.Add(output);
                client.LastZxid = Math.Max(client.LastZxid, output.Zxid);
                client.Note(
                    output.Content is WatchEvent fired
                        ? $"is told: {fired.Type} {fired.Path}"
                        : $"gets: {ScriptText.Of((Reply)output.Content)}, at {ScriptText.Of(output.Zxid)}");
            }
        }

        private void Check(Request request, ClientOutput reply, bool isOldest)
        {
            var (safety, zxid) = (stage.Safety, reply.Zxid);
            safety.Holds(isOldest, "ConnectionOrder", server, zxid, "a reply overtakes that of an earlier request");
            if (request is not (Create or SetData or Delete) || reply.Content is ErrorReply)
                return;
            var isOwn = stage.AllCommitted.TryGetValue(zxid, out var txn) && txn.Header.SessionId == client.SessionId
                && (request, txn.Body) is (Create, CreateTxn) or (SetData, SetDataTxn) or (Delete, DeleteTxn);
            safety.Holds(isOwn, "Acknowledged", server, zxid, "a client is told of a write that nobody committed");
        }

        private void End(string what)
        {
            if (client.halfOpen == this)
                client.Note($"{what}, on its old connection");
            if (IsOver)
                return;
            client.connection = null;
            client.Note(what);
        }
    }

    private void Note(string what) => stage.Note($"client {name} {what}", notable: true);
}
