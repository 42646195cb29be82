using System.Diagnostics;
using Akka.Zab.Pages.Ensemble;

namespace Akka.Zab.Pages.Locks;

/// <summary>Caches where clients connect from, for those whose lock nodes name no machine.</summary>
internal sealed class SessionAddresses
{
    // Every server lists all its clients for a refresh, so the pauses are long.
    private static readonly TimeSpan PauseIfUnknown = TimeSpan.FromSeconds(5), Pause = TimeSpan.FromSeconds(30);

    private Dictionary<long, string> _addresses = [];
    private long? _askedAt;

    /// <summary>Returns what tells a client from its replicas; null if its name does.</summary>
    public string? Of(Contender one) => _addresses.GetValueOrDefault(one.Session) switch
    {
        _ when one.Process is not null => null,
        { Length: > 0 } address => address.EndsWith($"//{one.Name}", StringComparison.Ordinal) ? null : address,
        _ => one.Name is null ? null : Contender.NameOf(null, one.Session),
    };

    /// <summary>Asks the servers, if that is due and one of these clients needs an address.</summary>
    public async Task RefreshAsync(Recorder recorder, IEnumerable<Contender> shown)
    {
        var needed = shown.Where(static one => one.Process is null).Select(static one => one.Session).ToList();
        var pause = needed.TrueForAll(_addresses.ContainsKey) ? Pause : PauseIfUnknown;
        if (needed.Count == 0 || (_askedAt is { } at && Stopwatch.GetElapsedTime(at) < pause)) return;
        _askedAt = Stopwatch.GetTimestamp();
        var replies = await recorder.ReadClientsAsync().ConfigureAwait(false);
        _addresses = replies.SelectMany(static one => one.Reply?.Clients ?? []).DistinctBy(static one => one.Session)
            .ToDictionary(static one => one.Session, static one => one.Remote);
    }
}
