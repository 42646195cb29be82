namespace Akka.Zab.Protocol;

/// <summary>
/// A quorum that needs all of these servers, because some of them may have lost their promises and acknowledgements. It is used in
/// a <see cref="Bootstrap"/> and a <see cref="UnanimousRecovery"/>.
/// </summary>
internal sealed class Unanimity(ServerSet servers) : IQuorum
{
    public ServerSet Voters => servers;

    public bool IsReachedBy(in ServerSet others) => servers.Except(others).Count == 0;
}
