using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client;

namespace Akka.Zab.Server.Host.Logs;

/// <summary>
/// Drops the error and the warning, each with a stack trace, that Akka.Remote logs when a peer closes its connection
/// unannounced. Most applications end that way, even in an orderly shutdown. The warning stays for servers.
/// </summary>
internal sealed class DisconnectLogFilter(Func<Address, bool> isServer) : LogFilterBase
{
    public override LogFilterType FilterType => LogFilterType.Content;

    public override LogFilterDecision ShouldKeepMessage(LogEvent content, string? expandedMessage = null) =>
        content switch
        {
            Error when IsDisconnect(content.Cause) => LogFilterDecision.Drop,
            Warning { Message: LogMessage line } when line.Parameters().ToArray() is [Address peer, .., Exception cause]
                && IsDisconnect(cause) && !isServer(peer) => LogFilterDecision.Drop,
            _ => LogFilterDecision.Keep,
        };

    private static bool IsDisconnect(Exception? cause) => cause?.GetType().FullName == AkkaLookups.Names.Disassociated;
}
