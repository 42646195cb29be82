using Akka.Actor.Setup;
using Akka.Zab.History;

namespace Akka.Zab.Hosting;

/// <summary>
/// Passes the member's newest snapshot, which is read while the actor system starts, to that system. The files have passed
/// <see cref="StorageRepair.BeforeStart"/>.
/// </summary>
internal sealed class EarlyTreeSetup(EarlyTree tree) : Setup
{
    public EarlyTree Tree => tree;
}
