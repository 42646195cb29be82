namespace Akka.Zab.Client;

/// <summary>
/// The calls that were in flight when a connection was lost, and what a server has said of their writes. The argument
/// is in <c>docs/internals/protocol.md</c>.
/// </summary>
internal sealed class LostRequests
{
    private static readonly ErrorReply ConnectionLoss = new(ZabError.ConnectionLoss);

    private readonly InFlight[] _lost;
    private readonly Dictionary<int, Reply> _results = [];
    private readonly bool _isTracked;
    private readonly int? _requestLimit;
    private int _lastXid = ResultPage.Unknown.LastXid;

    /// <param name="inFlight">The requests, in order.</param>
    /// <param name="tracking">That of the lost connection.</param>
    /// <param name="requestLimit">The limit that the server had announced, in bytes; null for none.</param>
    public LostRequests(IEnumerable<InFlight> inFlight, Tracking tracking, int? requestLimit)
    {
        _lost = [.. inFlight.Where(static lost => lost.Call is not null)];
        (_isTracked, _requestLimit) = (tracking.IsOn, requestLimit);
        if (_isTracked && Array.Find(_lost, static lost => IsRecoverable(lost.Request)) is { Call: not null } first)
            Query = new GetResults(tracking.Connection, first.Xid, Math.Max(first.ZxidSeen, tracking.OpenedAt));
    }

    /// <summary>What to ask the next server; null if there is nothing more to learn.</summary>
    public GetResults? Query { get; private set; }

    public IEnumerable<InFlight> Requests => _lost;

    /// <summary>True if a server has returned a result.</summary>
    public bool HasResults => _results.Count > 0;

    /// <summary>True if a request fails that may not have taken effect, so that no later write may follow it.</summary>
    public bool LeavesGap => _isTracked
        ? _lastXid == ResultPage.Unknown.LastXid && Array.Exists(_lost, static lost => IsRecoverable(lost.Request))
        : Array.Exists(_lost, static lost => !lost.Request.IsRepeatable);

    /// <summary>Records the answer to the <see cref="Query"/>.</summary>
    public void Learn(ResultPage page)
    {
        foreach (var (xid, reply) in page.Results) _results[xid] = reply;
        _lastXid = Math.Min(_lastXid, page.LastXid);
        Query = page.More ? Query! with { FirstXid = page.Results[^1].Xid + 1 } : null;
    }

    /// <summary>Returns the calls in order, each with its reply, or with null if it has to be sent again.</summary>
    public (InFlight Lost, Reply? Reply)[] Decide()
    {
        var outcomes = new (InFlight, Reply?)[_lost.Length];
        var laterWrites = new LostWrites();
        for (var i = _lost.Length - 1; i >= 0; i--)
        {
            var lost = _lost[i];
            var reply = lost.Request.IsRepeatable ? OfRead(lost, laterWrites) : OfOther(lost);
            if (MayHaveTakenEffect(reply)) laterWrites.Add(lost.Request);
            outcomes[i] = (lost, reply);
        }
        return outcomes;
    }

    private static bool IsRecoverable(Request request) =>
        request is WriteRequest and not (Sync or CloseSession or TransferLeadership);

    private static bool MayHaveTakenEffect(Reply? reply) =>
        reply is not (null or ErrorReply { Error: not ZabError.ConnectionLoss } or MultiReply { Error: not 0 });

    private ErrorReply? OfRead(InFlight lost, LostWrites laterWrites) =>
        !lost.Call!.IsUnordered && laterWrites.MayAffect(lost.Request) ? ErrorDetails.ReadOvertaken
            : OversizeRequests.ErrorOf(lost, _requestLimit);

    private Reply? OfOther(InFlight lost)
    {
        if (!_isTracked) return OversizeRequests.ErrorOf(lost, _requestLimit) ?? ConnectionLoss;
        // The writes behind credentials depend on them.
        if (lost.Request is AddAuth) return null;
        if (!IsRecoverable(lost.Request)) return ConnectionLoss;
        if (!_results.TryGetValue(lost.Xid, out var result)) return lost.Xid > _lastXid ? null : ConnectionLoss;
        // A replica knows a subtree delete only as a multi of deletes.
        return lost.Request is DeleteTree && result is MultiReply ? DoneReply.Instance : result;
    }
}
