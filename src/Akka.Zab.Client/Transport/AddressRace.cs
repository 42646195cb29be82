namespace Akka.Zab.Client.Transport;

/// <summary>
/// Paces the connects to the addresses of one name, as in Happy Eyeballs (RFC 8305). A short delay passes over an
/// address that drops packets. But it also lets a near server that grants no session win against a distant one, so the
/// delay grows while the client finds no session.
/// </summary>
/// <param name="Searched">How long the client has been looking for a session.</param>
/// <param name="AttemptTimeout">See <see cref="ZabClientOptions.AttemptTimeout"/>.</param>
internal readonly record struct AddressRace(TimeSpan Searched, TimeSpan AttemptTimeout)
{
    private static readonly TimeSpan MinStagger = TimeSpan.FromMilliseconds(100);

    // Bounds the race of an attempt that has no timeout.
    private static readonly TimeSpan MaxSpread = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The delay between two connects. Above the minimum, all delays together take at most a tenth of the search, and
    /// leave the last address half of the attempt.
    /// </summary>
    public TimeSpan Stagger(int addressCount)
    {
        var spread = Math.Min(Searched.Ticks / 10, MaxSpread.Ticks);
        if (AttemptTimeout > TimeSpan.Zero) spread = Math.Min(spread, AttemptTimeout.Ticks / 2);
        return TimeSpan.FromTicks(Math.Max(MinStagger.Ticks, spread / Math.Max(1, addressCount - 1)));
    }
}
