namespace Akka.Zab.Client.Coordination;

/// <summary>Why a node cannot take its leases.</summary>
/// <param name="Text">The description for the log and the health check.</param>
/// <param name="IsOutage">True if the node has had access before, and only lacks an answer now.</param>
internal sealed record LeaseProblem(string Text, bool IsOutage);
