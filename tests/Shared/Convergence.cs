using Akka.Actor;
using Akka.Zab.Protocol;

namespace Akka.Zab.Testing;

/// <summary>
/// Waits for the end of an election. <see cref="Zab.WhenServingAsync"/> cannot tell it: just after the leader has stopped,
/// its followers still serve in the old epoch.
/// </summary>
internal static class Convergence
{
    /// <summary>Waits until the members serve in one epoch, and one of them leads and has synchronized the others.</summary>
    public static async Task WaitAsync(IReadOnlyList<ActorSystem> members, TimeSpan timeout)
    {
        using var limit = new CancellationTokenSource(timeout);
        ZabStatus[] statuses = [];
        try
        {
            while (true)
            {
                await Task.WhenAll(members.Select(member => Zab.Get(member).WhenServingAsync(limit.Token)));
                statuses = await Task.WhenAll(members.Select(member => StatusAsync(member, timeout)));
                if (HaveConverged(statuses)) return;
                await Task.Delay(10, limit.Token);
            }
        }
        catch (OperationCanceledException e) when (limit.IsCancellationRequested)
        {
            throw new TimeoutException($"The members do not serve under one leader:\n{string.Join<ZabStatus>('\n', statuses)}", e);
        }
    }

    /// <summary>Polls until a member answers, because a busy machine can exceed the timeout of one query.</summary>
    public static async Task<ZabStatus> StatusAsync(ActorSystem member, TimeSpan timeout)
    {
        using var limit = new CancellationTokenSource(timeout);
        while (true)
        {
            try
            {
                return await Zab.Get(member).StatusAsync(limit.Token);
            }
            catch (AskTimeoutException) when (!limit.IsCancellationRequested)
            {
                // The next query follows at once.
            }
        }
    }

    private static bool HaveConverged(ZabStatus[] statuses) =>
        Array.Find(statuses, static status => status.Role == ServerRole.Leading) is { } leader
        && leader.SyncedFollowers + leader.SyncedObservers >= statuses.Length - 1
        && Array.TrueForAll(statuses, status => status.Serving && status.Leader == leader.ServerId && status.Epoch == leader.Epoch);
}
