namespace Akka.Zab.Protocol;

/// <summary>
/// Decides whether client connections are held when this server stops serving, and whether they resume when it serves again.
/// The reasons are in internals/protocol.md.
/// </summary>
/// <param name="isEnabled">True if this server holds connections at all.</param>
internal sealed class ServicePeriods(bool isEnabled)
{
    // The epoch that was served last, if its connections may be held; otherwise 0.
    private int heldEpoch;
    private int currentEpoch;

    /// <summary>
    /// The epoch since which all leaders have logged reattachments as transactions; 0 if it is unknown.
    /// </summary>
    public int RecordedSince { get; private set; }

    /// <summary>How often the server has stopped serving. Writes of an earlier period are not forwarded.</summary>
    public int Current { get; private set; }

    /// <summary>True if connections are held while the server does not serve.</summary>
    public bool Holds => heldEpoch != 0;

    /// <summary>Enters an epoch as its leader.</summary>
    /// <param name="epoch">The new epoch.</param>
    /// <param name="previous">
    /// The leader's previous epoch. No epoch between the two was established, because a server of its quorum would have
    /// won the election.
    /// </param>
    public void Lead(int epoch, int previous) =>
        Enter(epoch, !isEnabled ? 0 : RecordedSince != 0 ? RecordedSince : previous + 1);

    /// <summary>Enters an epoch with its leader's <see cref="RecordedSince"/>.</summary>
    public void Enter(int epoch, int recordedSince) => (currentEpoch, RecordedSince) = (epoch, recordedSince);

    /// <summary>Starts to serve. Returns the zxid at which held connections resume, or null if they must be closed.</summary>
    /// <param name="epoch">The leader's epoch.</param>
    /// <param name="settledAt">As <see cref="UpToDate.SettledAt"/>; null if the leader does not settle writes.</param>
    public long? Start(int epoch, long? settledAt)
    {
        if (epoch != currentEpoch || RecordedSince == 0)
            Enter(epoch, isEnabled && settledAt is not null ? epoch : 0);
        var resumes = Holds && epoch >= heldEpoch && RecordedSince <= heldEpoch + 1;
        heldEpoch = isEnabled && settledAt is not null ? epoch : 0;
        return resumes ? settledAt : null;
    }

    /// <summary>Ends the period in which clients were served.</summary>
    public void Stop() => Current++;

    /// <summary>Releases the held connections, which then cannot resume.</summary>
    public void Release() => heldEpoch = 0;
}
