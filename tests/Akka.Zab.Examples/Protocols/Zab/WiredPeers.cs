using Akka.Zab.TestKit.Probes;
using Role = Akka.Zab.Protocol.ServerRole;

namespace Akka.Zab.Examples.Protocols.Zab;

/// <summary>Three real peers. What one sends to a probe is delivered to the peer that the probe stands for.</summary>
internal sealed class WiredPeers : IDisposable
{
    private static readonly int[] Ids = [1, 2, 3];

    private readonly ProbedPeer[] _peers = [.. Ids.Select(id => ProbedPeer.Start(new() { Id = id }))];

    // A string is a line about its sender that waits for the sender's earlier messages.
    private readonly Queue<(int From, int To, object Content)> _inFlight = [];
    private readonly HashSet<int> _down = [];

    /// <summary>Elects server 3, and starts epoch 1.</summary>
    public WiredPeers()
    {
        foreach (var id in Ids)
            Send(TakeSent(id));
        Deliver();
    }

    /// <summary>Receives a line for each message, crash and decision.</summary>
    public Action<string> Print { get; set; } = _ => { };

    public ProbedPeer this[int id] => _peers[id - 1];

    /// <summary>Sends a client's write to a server.</summary>
    public void Create(int server, string path)
    {
        Print($"  client -> {server}: create {path}");
        Run(server, peer => peer.Client.Send(peer.Ref, new Create(path, [], Acl.Open)));
    }

    /// <summary>Delivers messages, oldest first, until none is in flight.</summary>
    /// <param name="lostTo">The servers that receive nothing.</param>
    public void Deliver(params int[] lostTo)
    {
        while (_inFlight.TryDequeue(out var packet))
        {
            var (from, to, content) = packet;
            if (content is not PeerMessage message)
            {
                Print($"{content}");
                continue;
            }
            if (_down.Contains(from) || _down.Contains(to))
                continue;
            Print($"  {from} -> {to}: {Text(message)}{(lostTo.Contains(to) ? " is lost" : "")}");
            if (!lostTo.Contains(to))
                Run(to, peer => peer.Server(from).Send(message));
        }
    }

    public void Crash(int id)
    {
        Print($"server {id} crashes");
        _down.Add(id);
        // Restart ends the peer, which disconnects its client. The new peer stays unheard while the server is down.
        this[id].Restart();
        TakeSent(id);
        NoteReplies(id);
        foreach (var other in Ids.Except(_down))
            Run(other, peer => peer.Server(id).Disconnect());
    }

    public void Restart(int id)
    {
        Print($"server {id} restarts");
        _down.Remove(id);
        this[id].Restart();
        Note(id, $"server {id} is {this[id].Role}");
        Send(TakeSent(id));
    }

    public void Dispose()
    {
        foreach (var peer in _peers)
            peer.Dispose();
    }

    /// <summary>Lets a peer react, and records its messages and decisions in the order of their causes.</summary>
    private void Run(int id, Action<ProbedPeer> step)
    {
        var peer = this[id];
        var (role, committed) = (peer.Role, peer.LastCommitted);
        step(peer);
        // A server's last votes precede its decision; every other message follows from its new state.
        var isEarly = TakeSent(id)
            .ToLookup(sent => role == Role.Looking && sent.Content is Vote { Role: Role.Looking });
        Send(isEarly[true]);
        if (peer.Role != role)
            Note(id, $"server {id} is {peer.Role}");
        if (peer.LastCommitted != committed && peer.IsServing)
            Note(id, $"server {id} commits up to {peer.LastCommitted}");
        NoteReplies(id);
        Send(isEarly[false]);
    }

    /// <summary>Prints a line about a server, but not before the messages that it has sent earlier.</summary>
    private void Note(int id, string line)
    {
        if (_inFlight.Any(packet => packet.From == id))
            _inFlight.Enqueue((id, id, line));
        else
            Print(line);
    }

    private void NoteReplies(int id)
    {
        while (this[id].Client.HasMessages)
            Note(id, $"  {id} -> client: {Text(this[id].Client.ReceiveOne(TimeSpan.Zero))}");
    }

    private List<(int From, int To, object Content)> TakeSent(int from) =>
        [.. Ids.Except([from]).SelectMany(to => this[from].Server(to).ReceiveAll(), (to, sent) => (from, to, sent))];

    private void Send(IEnumerable<(int From, int To, object Content)> packets)
    {
        foreach (var packet in packets)
            _inFlight.Enqueue(packet);
    }

    private static string Text(object message) => message switch
    {
        Vote { Role: not Role.Looking } vote => $"VOTE: {vote.Leader} leads",
        Vote vote => $"VOTE for {vote.Leader} at {vote.LastZxid}",
        FollowerInfo info => $"FOLLOWERINFO, epoch {info.AcceptedEpoch}",
        LeaderInfo info => $"LEADERINFO, epoch {info.Epoch}",
        AckEpoch ack => $"ACKEPOCH at {ack.LastZxid}",
        Diff diff => $"DIFF after {diff.After}",
        Trunc trunc => $"TRUNC after {trunc.To}",
        NewLeader leader => $"NEWLEADER, epoch {leader.Epoch}",
        AckNewLeader => "ACK",
        UpToDate => "UPTODATE",
        ForwardedWrite => "REQUEST",
        Proposal proposal => $"PROPOSAL {proposal.Zxid}",
        Ack ack => $"ACK {ack.Zxid}",
        Commit commit => $"COMMIT {commit.Zxid}",
        CreatedReply => "reply",
        ErrorReply { Error: ZabError.ConnectionLoss } => "connection lost",
        _ => $"{message}",
    };
}
