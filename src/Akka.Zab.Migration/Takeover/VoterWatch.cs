using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Akka.Zab.Migration;

/// <summary>What a probe shows of a ZooKeeper server. Of several addresses, the highest value counts.</summary>
internal enum VoterState
{
    Stopped,
    Unknown,
    Running,
}

/// <summary>
/// Finds out whether ZooKeeper's voters run. A voter listens on its election port in every role, and a new server that takes over its
/// other ports leaves that one closed.
/// </summary>
internal sealed class VoterWatch
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    // A firewall may refuse connections too, so a closed port means a stopped server only if it was open before.
    private readonly ConcurrentDictionary<long, bool> seenRunning = [];

    /// <summary>Probes the voters that were never seen running, and returns those that still were not.</summary>
    public async Task<ZooKeeperVoter[]> FindUnseenAsync(ZooKeeperEnsemble ensemble, CancellationToken cancellationToken)
    {
        var unseen = ensemble.Voters.Where(voter => !seenRunning.ContainsKey(voter.Id));
        await Task.WhenAll(unseen.Select(voter => ProbeAsync(voter, cancellationToken))).ConfigureAwait(false);
        return [.. unseen];
    }

    /// <summary>Returns the ids of the voters that count as stopped, and why the cut-over must wait, if it must.</summary>
    /// <param name="ensemble">The voters.</param>
    /// <param name="assumed">Those that the operator knows to be stopped. That does not count for one that answers.</param>
    /// <param name="cancellationToken">Cancels the probes.</param>
    public async Task<(long[] Stopped, string? Objection)> CheckAsync(
        ZooKeeperEnsemble ensemble, IReadOnlyList<long> assumed, CancellationToken cancellationToken)
    {
        var states = (await Task.WhenAll(ensemble.Voters.Select(voter => ProbeAsync(voter, cancellationToken))).ConfigureAwait(false)).ToDictionary();
        long[] stopped = [.. states.Keys.Where(id => states[id] == VoterState.Stopped || (states[id] == VoterState.Unknown && assumed.Contains(id)))];
        return (stopped, Objection(ensemble, states, stopped));
    }

    /// <summary>Returns why the cut-over must wait; null if ZooKeeper cannot commit and no voter is known to run.</summary>
    private static string? Objection(ZooKeeperEnsemble ensemble, Dictionary<long, VoterState> states, long[] stopped)
    {
        var running = string.Join(", ", ensemble.Voters.Where(voter => states[voter.Id] == VoterState.Running));
        var unknown = string.Join(", ", ensemble.Voters.ExceptBy(stopped, static voter => voter.Id));
        return (ensemble.IsBlockedBy(stopped), running) switch
        {
            (true, "") => null,
            (true, _) => $"ZooKeeper has no quorum, but its clients may still read old data. Running: {running}.",
            (false, not "") => $"ZooKeeper can still commit. Running: {running}.",
            _ => $"It is not known whether ZooKeeper can still commit. Unreachable, or never seen running: {unknown}. "
                + "Add --assume-stopped ID for each server that you know to be stopped.",
        };
    }

    private async Task<(long Id, VoterState State)> ProbeAsync(ZooKeeperVoter voter, CancellationToken cancellationToken)
    {
        var state = (await Task.WhenAll(voter.ElectionPorts.Select(port => ProbeAsync(port, cancellationToken))).ConfigureAwait(false)).Max();
        if (state == VoterState.Running)
            seenRunning[voter.Id] = true;
        return (voter.Id, seenRunning.ContainsKey(voter.Id) ? state : VoterState.Unknown);
    }

    private static async Task<VoterState> ProbeAsync(DnsEndPoint port, CancellationToken cancellationToken)
    {
        try
        {
            using var socket = await QuorumConnection.ConnectAsync(port, Timeout, cancellationToken).ConfigureAwait(false);
            return VoterState.Running;
        }
        catch (SocketException e)
        {
            return e.SocketErrorCode == SocketError.ConnectionRefused ? VoterState.Stopped : VoterState.Unknown;
        }
    }
}
