using Akka.Zab.TestKit.Probes;

namespace Akka.Zab.Examples.Protocols.Zab;

/// <summary>Three real peers. What one sends to a probe is delivered to the peer that the probe stands for.</summary>
internal sealed class WiredPeers : IDisposable
{
    private static readonly int[] Ids = [1, 2, 3];

    private readonly ProbedPeer[] _peers = [.. Ids.Select(id => ProbedPeer.Start(new() { Id = id }))];
    private readonly Queue<(int From, int To, PeerMessage Message)> _inFlight = [];
    private readonly HashSet<int> _down = [];

    /// <summary>Elects server 3, and starts epoch 1.</summary>
    public WiredPeers() => Deliver();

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
        foreach (var id in Ids)
            Collect(id);
        while (_inFlight.TryDequeue(out var packet))
        {
            var (from, to, message) = packet;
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
        foreach (var other in Ids.Except(_down))
            Run(other, peer => peer.Server(id).Disconnect());
    }

    public void Restart(int id)
    {
        Print($"server {id} restarts");
        _down.Remove(id);
        Run(id, peer => peer.Restart());
    }

    public void Dispose()
    {
        foreach (var peer in _peers)
            peer.Dispose();
    }

    private void Run(int id, Action<ProbedPeer> step)
    {
        var peer = this[id];
        var (role, committed) = (peer.Role, peer.LastCommitted);
        step(peer);
        if (peer.Role != role)
            Print($"server {id} is {peer.Role}");
        if (peer.LastCommitted != committed && peer.IsServing)
            Print($"server {id} commits up to {peer.LastCommitted}");
        Collect(id);
    }

    private void Collect(int from)
    {
        foreach (var to in Ids.Except([from]))
        {
            foreach (PeerMessage message in this[from].Server(to).ReceiveAll())
                _inFlight.Enqueue((from, to, message));
        }

        while (this[from].Client.HasMessages)
            Print($"  {from} -> client: {Text(this[from].Client.ReceiveOne(TimeSpan.Zero))}");
    }

    private static string Text(object message) => message switch
    {
        Vote { Role: not Protocol.ServerRole.Looking } vote => $"VOTE: {vote.Leader} leads",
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
        _ => $"{message}",
    };
}
