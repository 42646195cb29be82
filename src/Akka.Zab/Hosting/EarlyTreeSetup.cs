using Akka.Actor.Setup;
using Akka.Zab.History;

namespace Akka.Zab.Hosting;

/// <summary>
/// Gives an actor system the tree that its member had last, which is being read while the actor system starts. The files
/// have passed <see cref="StorageRepair.BeforeStart"/>.
/// </summary>
internal sealed class EarlyTreeSetup(EarlyTree tree) : Setup
{
    public EarlyTree Tree => tree;
}
