namespace Akka.Zab.Health;

/// <summary>What one server's probes and connections have shown of another. Times exclude its own pauses.</summary>
internal sealed class ContactRecord
{
    /// <summary>How long an answer may take before the previous one is out of date.</summary>
    public static readonly TimeSpan Late = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    // A lasting cause shows again with each attempt to connect.
    private static readonly TimeSpan CauseLifetime = TimeSpan.FromSeconds(12);

    private (Contact Kind, TimeSpan At)? _cause;
    private TimeSpan? _unansweredSince;
    private bool _hasAnswered;

    /// <summary>The state in its last answer; null for a release that reports none.</summary>
    public ServerState? State { get; private set; }

    public Contact At(TimeSpan now) => (now - _unansweredSince) switch
    {
        null => _hasAnswered ? Contact.Answers : Contact.None,
        _ when _cause is var (kind, at) && now - at < CauseLifetime => kind,
        var waited when waited >= Timeout => Contact.Silent,
        var waited => _hasAnswered && waited < Late ? Contact.Answers : Contact.Pending,
    };

    public void OnProbed(TimeSpan now) => _unansweredSince ??= now;

    public void OnAnswered(ServerState? state) =>
        (State, _hasAnswered, _unansweredSince, _cause) = (state, true, null, null);

    public void OnFailed(Contact cause, TimeSpan now) => _cause = (cause, now);

    /// <summary>Gives a server that has started again the time to answer.</summary>
    public void OnConnected(TimeSpan now)
    {
        if (_cause?.Kind is Contact.Refused or Contact.UnknownHost)
            (_cause, _hasAnswered, _unansweredSince) = (null, false, now);
    }

    public void OnSkipped() => (_hasAnswered, _unansweredSince) = (false, null);
}
