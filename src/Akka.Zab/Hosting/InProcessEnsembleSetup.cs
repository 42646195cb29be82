using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Zab.Protocol;

namespace Akka.Zab.Hosting;

/// <summary>Makes a member one of several in this process that reach each other without remoting, as the TestKit's do.</summary>
/// <param name="size">The number of members; their ids are 1 to this.</param>
/// <param name="peers">The peers of the other members.</param>
internal sealed class InProcessEnsembleSetup(int size, IPeerDirectory peers) : Setup
{
    /// <summary>Returns the settings with the members of the actor system's setup, if it has one.</summary>
    public static ZabSettings Apply(ActorSystem system, ZabSettings settings) =>
        system.Settings.Setup.Get<InProcessEnsembleSetup>() is { HasValue: true } setup ? setup.Value.Apply(settings) : settings;

    private ZabSettings Apply(ZabSettings settings) => settings with
    {
        Members = [.. Enumerable.Range(1, size).Select(static id => new MemberSettings(id, null, IsObserver: false, ""))],
        InProcessPeers = peers,
    };
}
