namespace Akka.Zab.Protocol;

/// <summary>
/// Decides whether client connections are held when this server stops serving, and whether they resume when it serves again.
/// The reasons are in internals/held-connections.md.
/// </summary>
/// <param name="isEnabled">Whether this server holds connections at all.</param>
internal sealed class ServicePeriods(bool isEnabled)
{
    // The epoch that was served last, if its connections may be held; otherwise 0.
    private int heldEpoch;

    /// <summary>Counts the times that the server stopped serving. Writes of an earlier period are not forwarded.</summary>
    public int Current { get; private set; }

    /// <summary>True if connections are held while the server does not serve.</summary>
    public bool Holds => heldEpoch != 0;

    /// <summary>Starts to serve. Returns the zxid at which held connections resume, or null if they must be closed.</summary>
    /// <param name="epoch">The leader's epoch.</param>
    /// <param name="settledAt">As <see cref="UpToDate.SettledAt"/>; null if the leader does not settle writes.</param>
    public long? Start(int epoch, long? settledAt)
    {
        var resumes = Holds && epoch - heldEpoch is 0 or 1;
        heldEpoch = isEnabled && settledAt is not null ? epoch : 0;
        return resumes ? settledAt : null;
    }

    /// <summary>Ends the period in which clients were served.</summary>
    public void Stop() => Current++;

    /// <summary>Gives up the held connections.</summary>
    public void Release() => heldEpoch = 0;
}
