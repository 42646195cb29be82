using Akka.Zab.Client;
using Akka.Zab.Client.Remoting;

namespace Akka.Zab.Protocol;

/// <summary>Logs the writes that a hard quota refuses, with a limit for each quota.</summary>
internal sealed class QuotaRefusals(PeerHost host)
{
    private const int MaxPathLength = 256;

    private readonly LimitedLog _log = new(host.Log, host.Context.Time ?? TimeProvider.System);

    /// <summary>Logs the answer to a write if it is such a refusal.</summary>
    public void Note(Proposer proposer, in OriginWrite write, Reply? answer)
    {
        var refused = (write.Operation, answer) switch
        {
            (Multi multi, MultiReply { Error: ZabError.QuotaExceeded } reply) =>
                multi.Operations.Where((_, index) => IsRefusal(reply.Results[index])).FirstOrDefault(),
            _ => IsRefusal(answer) ? write.Operation : null,
        };
        if (refused is not IPathWrite { Path: var path }) return;
        var quota = Display.Shorten(proposer.QuotaRootOf(path) ?? path, MaxPathLength);
        _log.Warn(
            quota,
            $"The hard quota of {quota} refuses a write of session 0x{write.SessionId:x} to "
            + $"{Display.Shorten(path, MaxPathLength)}. Delete znodes there, or raise the limit with zab quota.",
            culprit: $"{write.SessionId}");
    }

    private static bool IsRefusal(Reply? reply) => reply is ErrorReply { Error: ZabError.QuotaExceeded };
}
