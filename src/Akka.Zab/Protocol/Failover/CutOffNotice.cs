namespace Akka.Zab.Protocol;

/// <summary>
/// Tells the sessions when this server is cut off but keeps its role, because of the <see cref="ElectionBackoff"/>.
/// Their clients must move in time however long the server waits.
/// </summary>
internal sealed class CutOffNotice(PeerHost host, ServingState serving) : PeerComponent(host)
{
    private TimeSpan? contact;

    /// <summary>Records that the server has been cut off for this long, unless that is known.</summary>
    public void Begin(TimeSpan silence)
    {
        if (contact is not null || !serving.IsServing)
            return;
        contact = Host.Awake - silence;
        Context.Sessions.Tell(new CutOffChanged(silence), Host.Me);
    }

    /// <summary>Withdraws the notice. Returns how long the server was cut off, or null if it was not.</summary>
    public TimeSpan? End()
    {
        if (contact is not { } at)
            return null;
        contact = null;
        Context.Sessions.Tell(new CutOffChanged(null), Host.Me);
        return Host.Awake - at;
    }
}
