using Akka.Actor;
using Akka.Zab.Protocol;

namespace Akka.Zab.Hosting;

/// <summary>How probes and commands learn of a journal that makes no progress, and what they say about it.</summary>
internal static class JournalStall
{
    public const string Advice = "Check whether its disk is full, hung or very slow, or its database is down.";

    /// <summary>Within the one second that Kubernetes gives a probe by default.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(500);

    /// <summary>A clause such as <c>its journal has been stalled for 12 s</c>.</summary>
    public static string Describe(TimeSpan stalledFor) =>
        FormattableString.Invariant($"its journal has been stalled for {(long)stalledFor.TotalSeconds} s");

    /// <summary>How long the journal has been stalled; null if it is not, or the peer is too busy to say.</summary>
    public static async Task<TimeSpan?> AskAsync(IActorRef peer) =>
        (await AskStatusAsync(peer).ConfigureAwait(false))?.JournalStalledFor;

    /// <summary>The peer's status; null if it is too busy to answer.</summary>
    public static async Task<PeerStatus?> AskStatusAsync(IActorRef peer)
    {
        try
        {
            return await peer.Ask<PeerStatus>(new GetPeerStatus(), Timeout).ConfigureAwait(false);
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }
}
