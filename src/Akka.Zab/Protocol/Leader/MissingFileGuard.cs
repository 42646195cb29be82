using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Protocol;

/// <summary>
/// Refuses clients' writes while the only copy of them would be in a file that a restart does not find. Sessions still
/// open and close, because a backup needs one.
/// </summary>
internal sealed class MissingFileGuard(PeerHost host, Membership membership) : PeerComponent(host)
{
    private static readonly RefusedWrite _refusal = new(ZabError.SystemError);

    private string? _loss;

    /// <summary>Looks for the files before each batch, if this server is a quorum by itself.</summary>
    public void Check() =>
        _loss = membership.IsReachedBy(new ServerSet(Self)) ? Context.FindMissingDatabase() : null;

    /// <summary>Replaces a write by its refusal, and returns true, if it would be lost.</summary>
    public bool TryRefuse(ref OriginWrite write)
    {
        if (_loss is null || write.RequestId == 0
            || write.Operation is OpenSession or ReattachSession or CloseSession or Sync or RefusedWrite)
        {
            return false;
        }

        Host.Conditions.Warn(
            nameof(MissingFileGuard),
            $"Server {Self}: refuses writes with the error -1, because a restart would lose them. {_loss} "
            + "Save the data with zab backup FILE before any restart.");
        write = write with { Operation = _refusal };
        return true;
    }
}
