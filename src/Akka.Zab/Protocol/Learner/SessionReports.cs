namespace Akka.Zab.Protocol;

/// <summary>Answers the leader's pings with the sessions that this learner has heard.</summary>
internal sealed class SessionReports(PeerHost host, LeaderLink link) : PeerComponent(host)
{
    private readonly RecentTouches _touches = new();
    private long _question;

    private long NowMs => (long)Host.Awake.TotalMilliseconds;

    /// <summary>Answers at once, also if a complete report must follow, because syncs wait for the pong.</summary>
    public void OnPing(PeerPing ping)
    {
        _question = ping.Question;
        Pong(collected: 0);
        if (ping.Collects)
            Context.Sessions.Tell(new ReportTouches(link.Id, ping.Question), Host.Me);
    }

    public void OnTouches(TouchSessions report)
    {
        var now = NowMs;
        for (var i = 0; i < report.SessionIds.Length; i++)
            _touches.Add(report.SessionIds[i], now - report.AgesMs.ElementAtOrDefault(i));
        if (report.Request is { } request && request.Scope == link.Id)
            Pong(request.Question);
    }

    private void Pong(long collected)
    {
        var report = _touches.Take(NowMs);
        link.Send(new PeerPong(link.Id, link.Next(), _question, report.SessionIds)
        {
            AgesMs = report.AgesMs,
            Collected = collected,
        });
    }
}
