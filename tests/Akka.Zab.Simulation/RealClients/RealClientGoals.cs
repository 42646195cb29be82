namespace Akka.Zab.Simulation.RealClients;

/// <summary>The coverage goals of the real clients.</summary>
internal static class RealClientGoals
{
    public const string Expires = "real client: its session expires";
    public const string RepeatsRead = "real client: a read is answered on a later connection";
    public const string RefusedForSize = "real client: an oversized write through a follower is refused";
    public const string LateSync = "real client: a sync arrives late on its old connection";

    public static IEnumerable<string> All => [Expires, RepeatsRead, RefusedForSize, LateSync];
}
