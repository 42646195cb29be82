namespace Akka.Zab.Client.Tests;

/// <summary>A subtree that is deleted znode by znode has one limit of requests in flight for all its levels.</summary>
public sealed class SubtreeDeleteTests : ClientTestKit
{
    private readonly HashSet<string> _deleted = [];

    [Theory]
    [InlineData(ZabError.NotEmpty)]
    [InlineData(ZabError.Unimplemented)]
    public async Task All_levels_share_the_limit_and_use_it(ZabError refusal)
    {
        var deleting = (await Connect()).DeleteAsync("/a", recursive: true);
        Answer(Receive(1), new ErrorReply(refusal));

        var most = Serve(deleting, failing: null);

        await deleting;
        Assert.Equal(1 + 60 + (60 * 60), _deleted.Count);
        Assert.InRange(most, 50, 500);
    }

    [Fact]
    public async Task A_refused_znode_fails_the_call_and_keeps_its_ancestors()
    {
        var deleting = (await Connect()).DeleteAsync("/a", recursive: true);
        Answer(Receive(1), new ErrorReply(ZabError.Unimplemented));

        Serve(deleting, failing: "/a/3/7");

        await Assert.ThrowsAsync<NoAuthException>(() => deleting);
        Assert.DoesNotContain("/a/3", _deleted);
        Assert.DoesNotContain("/a", _deleted);
    }

    /// <summary>Serves two levels of 60 children in rounds, and returns the most requests of one round.</summary>
    private int Serve(Task deleting, string? failing)
    {
        var most = 0;
        var limit = Task.Delay(Hang.Limit);
        while (!deleting.IsCompleted && !limit.IsCompleted)
        {
            var round = new List<NumberedRequest>();
            while (Session.ReceiveOne(TimeSpan.FromMilliseconds(20)) is ClientRequests more)
                round.AddRange(more.Requests);
            most = Math.Max(most, round.Count);
            if (round.Count > 0) Answer(round, [.. round.Select(request => ReplyTo(request.Operation, failing))]);
        }
        Assert.True(deleting.IsCompleted);
        return most;
    }

    private Reply ReplyTo(Request request, string? failing)
    {
        if (request is GetChildren list)
            return new ChildrenReply([.. ChildrenOf(list.Path)], default);
        var path = Assert.IsType<Delete>(request).Path;
        if (path == failing) return new ErrorReply(ZabError.NoAuth);
        Assert.Empty(ChildrenOf(path));
        Assert.True(_deleted.Add(path));
        return DoneReply.Instance;
    }

    private IEnumerable<string> ChildrenOf(string path) => Enumerable.Range(0, path.AsSpan().Count('/') < 3 ? 60 : 0)
        .Select(static name => $"{name}").Where(name => !_deleted.Contains($"{path}/{name}"));
}
