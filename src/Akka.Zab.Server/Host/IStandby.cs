using Akka.Zab.History;
using Akka.Zab.Server.Configuration;

namespace Akka.Zab.Server.Host;

/// <summary>A phase in which a server's process prepares its data, before the server opens its ports.</summary>
internal interface IStandby
{
    /// <summary>Completes when the server may start, with its committed tree; with null if that must be read from the disk.</summary>
    Task<EarlyTree?> RunAsync(ServerPlan plan, CancellationToken stop);

    /// <summary>Called once the server's ports are open.</summary>
    /// <param name="serving">Completes when the server first serves clients.</param>
    void OnStarted(Task serving);
}
