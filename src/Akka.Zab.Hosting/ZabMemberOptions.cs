using Akka.Actor;
using Akka.Configuration;

namespace Akka.Zab.Hosting;

/// <summary>Options for running a member of the ensemble in a host.</summary>
public sealed class ZabMemberOptions
{
    /// <summary>
    /// The actor system's name, as in the addresses of <c>akka.zab.members</c> before the <c>@</c>. Default <c>zab</c>.
    /// </summary>
    public string SystemName { get; set; } = "zab";

    /// <summary>
    /// The actor system's configuration; a HOCON string converts implicitly. Null to use an already registered
    /// <see cref="ActorSystem"/>, whose owner then terminates it.
    /// </summary>
    public Config? Configuration { get; set; }

    /// <summary>
    /// How long host startup waits for the member to serve, which requires a quorum. After that the host starts anyway.
    /// Zero does not wait. Default 30 s.
    /// </summary>
    public TimeSpan StartTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Whether to stop the host when the member fails, such as on a full disk. Default false: the application keeps
    /// running, and the health check reports the failure.
    /// </summary>
    public bool StopHostOnFailure { get; set; }
}
