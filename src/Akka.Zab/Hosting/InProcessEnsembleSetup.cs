using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Zab.Protocol;

namespace Akka.Zab.Hosting;

/// <summary>Makes a member one of several in this process that reach each other without remoting, as the TestKit's do.</summary>
/// <param name="size">The number of members; their ids are 1 to this.</param>
/// <param name="peers">The peers of the other members.</param>
internal sealed class InProcessEnsembleSetup(int size, IPeerDirectory peers) : Setup
{
    public IPeerDirectory Peers => peers;

    public static InProcessEnsembleSetup? Of(ActorSystem system) =>
        system.Settings.Setup.Get<InProcessEnsembleSetup>().GetOrElse(null!);

    /// <summary>Returns the settings with these members.</summary>
    public ZabSettings Apply(ZabSettings settings) => settings with
    {
        Members = [.. Enumerable.Range(1, size).Select(static id => new MemberSettings(id, null, IsObserver: false, ""))],
    };
}
