using Akka.Zab.Protocol;

namespace Akka.Zab.Pages.Ensemble;

/// <summary>An entry in the console's event list.</summary>
/// <param name="At">The time at which the event happened.</param>
/// <param name="What">The main part of the sentence.</param>
/// <param name="More">The rest of the sentence.</param>
/// <param name="IsMajor">True if the leader changed, or writes stopped or resumed.</param>
internal sealed record EnsembleEvent(DateTimeOffset At, string What, string More = "", bool IsMajor = false)
{
    /// <summary>Describes why a server, <paramref name="self"/>, stopped serving under a leader.</summary>
    public static EnsembleEvent OfEnd(PeerEvent end, int self) => end switch
    {
        { Successor: not 0 } => new(
            end.At, $"Server {end.Server} handed the leadership over to server {end.Successor}",
            end.Kind == PeerEventKind.LeaderStopping ? ", to shut down." : ".", IsMajor: true),
        { Kind: PeerEventKind.LeaderLost } =>
            new(end.At, $"Server {end.Server}, the leader, was lost", ": it crashed or is unreachable.", IsMajor: true),
        { Kind: PeerEventKind.LeaderStopping } =>
            new(end.At, $"Server {end.Server} stepped down", " without a successor, to shut down.", IsMajor: true),
        _ when end.Server == self => new(end.At, $"Server {self} stepped down", $": {end.Reason}.", IsMajor: true),
        _ => new(end.At, $"Server {self} stopped following server {end.Server}", $": {end.Reason}."),
    };

    /// <summary>Describes that a server serves again.</summary>
    /// <param name="start">The start of service.</param>
    /// <param name="previous">The start before it.</param>
    /// <param name="gap">The time without a leader; null if unknown.</param>
    /// <param name="hadNoQuorum">True if the quorum was lost in between.</param>
    /// <param name="self">The server.</param>
    public static EnsembleEvent OfStart(PeerEvent start, PeerEvent previous, TimeSpan? gap, bool hadNoQuorum, int self)
    {
        if (hadNoQuorum) return new(start.At, "Writes resumed", $", epoch {start.Epoch}: server {start.Server} leads.", IsMajor: true);
        if (start.Epoch == previous.Epoch) return new(start.At, $"Server {self} follows server {start.Server} again.");
        var after = gap is { } length ? $" after {Display.Duration(length)} without one" : "";
        return new(start.At, $"Server {start.Server} became the leader", $"{after}, epoch {start.Epoch}.", IsMajor: true);
    }
}
