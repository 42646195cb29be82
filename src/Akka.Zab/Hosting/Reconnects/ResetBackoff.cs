using Akka.Actor;

namespace Akka.Zab.Hosting;

/// <summary>
/// Exempts the connections of a slow server from resets. With a fixed limit, a server that is short of CPU time would
/// spend all of it on handshakes that are aborted.
/// </summary>
internal sealed class ResetBackoff(TimeProvider time)
{
    private const int RoundTrips = 4;

    private static readonly TimeSpan Shortest = 2 * OneWayLinkDetector.Timeout;

    // Outlasts the default timeouts of the TLS handshake, Akka.Remote's handshake and the authentication together.
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(1);

    private readonly Dictionary<Address, (long Since, TimeSpan Length)> _exemptions = [];

    /// <summary>True if the connections with this server may be reset now.</summary>
    public bool Allows(Address server) =>
        !_exemptions.TryGetValue(server, out var exemption) || time.GetElapsedTime(exemption.Since) >= exemption.Length;

    /// <summary>Records a reset that closed a connection. The next connection gets twice as long.</summary>
    public void Closed(Address server)
    {
        var doubled = 2 * _exemptions.GetValueOrDefault(server).Length;
        Exempt(server, doubled > Shortest ? doubled : Shortest);
    }

    /// <summary>Records the reply to a probe. A prompt reply ends the backoff, and a slow one continues it.</summary>
    public void Answered(Address server, TimeSpan roundTrip) =>
        Exempt(server, RoundTrips * TimeSpan.FromTicks(Math.Clamp(roundTrip.Ticks, 0, Longest.Ticks)));

    private void Exempt(Address server, TimeSpan length) =>
        _exemptions[server] = (time.GetTimestamp(), length < Longest ? length : Longest);
}
