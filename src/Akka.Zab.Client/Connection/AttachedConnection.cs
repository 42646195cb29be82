using Akka.Zab.Client.Sasl;

namespace Akka.Zab.Client;

/// <summary>The state of one connection of a <see cref="SessionMachine"/>.</summary>
internal sealed class AttachedConnection(
    IServerConnection connection, Heartbeat heartbeat, RenewalEvidence renewals, long since)
{
    public IServerConnection Connection => connection;

    public Heartbeat Heartbeat => heartbeat;

    public RenewalEvidence Renewals => renewals;

    /// <summary>When the session was granted, as a timestamp of the client's clock.</summary>
    public long Since => since;

    /// <summary>The shortest time that a reply has taken; null before the first.</summary>
    public TimeSpan? RoundTrip { get; private set; }

    /// <summary>The SASL login while it is in progress; calls wait meanwhile.</summary>
    public DigestMd5Client? Login { get; set; }

    public void AddRoundTrip(TimeSpan roundTrip) => RoundTrip = RoundTrip < roundTrip ? RoundTrip : roundTrip;
}
