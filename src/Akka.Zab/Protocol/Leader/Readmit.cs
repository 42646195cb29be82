using Akka.Zab.Client;

namespace Akka.Zab.Protocol;

/// <summary>
/// The leader's own request for a <see cref="Tree.ReadmitTxn"/>, which re-admits a learner as a voter and tells it the ensemble's id.
/// </summary>
/// <param name="Link">The learner's link; 0 to only give the ensemble an id.</param>
internal sealed record Readmit(long Link) : WriteRequest;
