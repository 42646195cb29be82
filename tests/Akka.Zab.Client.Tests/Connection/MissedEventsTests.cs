namespace Akka.Zab.Client.Tests.Connection;

/// <summary>After a reconnect, the application's persistent watches resume where they were.</summary>
public sealed class MissedEventsTests
{
    private readonly FakeServers _servers = new();

    public MissedEventsTests()
    {
        var first = _servers.Accept();
        _servers.Call(new AddWatch("/a", AddWatchMode.PersistentRecursive));
        _servers.Call(new AddWatch("/a/b", AddWatchMode.Persistent));
        foreach (var request in first.Sent) Reply(request, zxid: 10);
    }

    [Fact]
    public void Events_of_overlapping_watches_arrive_once_and_in_order()
    {
        var resumes = Reconnect(since: 10);

        Fire(("/a/b", 12));
        Reply(resumes[0], zxid: 13);
        Fire(("/a/b", 14), ("/a/1", 11), ("/a/b", 12), ("/a/2", 13), ("/a/b", 14));
        Assert.Empty(Unread());
        Reply(resumes[1], zxid: 14);

        Assert.Equal([("/a/1", 11), ("/a/b", 12), ("/a/2", 13), ("/a/b", 14)], Unread());
    }

    [Fact]
    public void A_transaction_that_was_cut_short_is_completed()
    {
        Fire(("/a/1", 11), ("/a/2", 12));
        var resumes = Reconnect(since: 11);

        Fire(("/a/2", 12), ("/a/3", 12));
        resumes.ForEach(resume => Reply(resume, zxid: 12));

        Assert.Equal([("/a/1", 11), ("/a/2", 12), ("/a/3", 12)], Unread());
    }

    [Fact]
    public void An_interrupted_replay_starts_again_and_a_finished_one_does_not()
    {
        var resumes = Reconnect(since: 10);
        Fire(("/a/b", 12));
        Reply(resumes[0], zxid: 15);

        resumes = Reconnect(since: 10);
        Fire(("/a/1", 11), ("/a/b", 12));
        resumes.ForEach(resume => Reply(resume, zxid: 16));

        Reconnect(since: 16);
        Assert.Equal([("/a/1", 11), ("/a/b", 12)], Unread());
    }

    [Fact]
    public async Task A_gap_that_the_server_cannot_fill_fails_the_reader_at_its_place()
    {
        Fire(("/a/before", 11));
        var resumes = Reconnect(since: 10);
        Reply(resumes[0], zxid: 99);
        _servers.Answer(resumes[1], new ErrorReply(ZabError.ChangesForgotten));
        Fire(("/a/after", 100));

        Assert.Equal("/a/before", (await NextAsync()).Path);
        var gap = await Assert.ThrowsAsync<ZabException>(NextAsync);
        Assert.Equal((ZabError.ChangesForgotten, "/a"), (gap.Error, gap.Path));
        Assert.Equal("/a/after", (await NextAsync()).Path);

        Task<WatchEvent> NextAsync() => _servers.Session.Hub.ReadEventsAsync(default).FirstAsync().AsTask();
    }

    /// <summary>Returns the requests that resume <c>/a/b</c> and <c>/a</c>.</summary>
    private List<NumberedRequest> Reconnect(long since)
    {
        _servers.Disconnect();
        var resumes = _servers.Accept().Sent.FindAll(static sent => sent.Operation is ResumeWatch);
        Assert.Equal(
            [
                new ResumeWatch("/a/b", AddWatchMode.Persistent, since),
                new ResumeWatch("/a", AddWatchMode.PersistentRecursive, since),
            ],
            resumes.Select(static sent => sent.Operation));
        return resumes;
    }

    private void Reply(NumberedRequest request, long zxid) =>
        _servers.Machine.OnOutputs([new ClientOutput(request.Xid, zxid, DoneReply.Instance)]);

    private void Fire(params (string Path, long Zxid)[] events)
    {
        foreach (var (path, zxid) in events)
        {
            _servers.Machine.OnOutputs(
                [new ClientOutput(-1, zxid, new WatchEvent(WatchEventType.NodeDataChanged, path, zxid))]);
        }
    }

    private List<(string Path, long Zxid)> Unread()
    {
        var events = new List<(string, long)>();
        while (_servers.Session.Hub.Events.TryRead(out var fired)) events.Add((fired.Path, fired.Zxid));
        return events;
    }
}
