using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client.Leadership;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Tests;

/// <summary>What the candidate of an election is told; the test plays the server, in virtual time.</summary>
public class CandidacyTests : ClientTestKit
{
    private readonly Queue<NumberedRequest> _requests = [];

    [Fact]
    public async Task Who_wins_is_told_and_who_loses_is_told_and_stands_again_with_a_new_token()
    {
        _ = Stand(await Connect());
        var node = Win(7);
        Answer(Next<GetData>(), new ErrorReply(ZabError.NoNode));
        ExpectMsg(new LostLeadership("/e", 7));
        Release(node);
        Win(9);
    }

    [Fact]
    public async Task A_lead_that_was_lost_before_anybody_was_told_of_it_is_not_told()
    {
        var zab = await Connect();
        var lead = new Hold(zab, "/e/a", 7);
        Answer(Next<GetData>(), new ErrorReply(ZabError.NoNode));
        AwaitCondition(() => !lead.IsHeld);
        var told = new List<object>();
        await new Candidacy(new ZabElection(zab, "/e", "a"), told.Add, NoLogger.Instance).AnnounceAsync(lead, default);
        Assert.Empty(told);
    }

    [Fact]
    public async Task A_leader_that_leaves_is_told_before_anybody_else_can_lead()
    {
        using var leave = new CancellationTokenSource();
        _ = Stand(await Connect(), leave.Token);
        var node = Lead(7);
        leave.Cancel();
        Release(node);
        ExpectMsg(new LostLeadership("/e", 7), TimeSpan.Zero);
    }

    [Fact]
    public async Task A_candidate_that_leaves_before_it_wins_releases_its_lock_node()
    {
        using var leave = new CancellationTokenSource();
        _ = Stand(await Connect(), leave.Token);
        var create = Next<Create>();
        leave.Cancel();
        var node = Created(create, 7);
        List(node);
        Release(node);
        ExpectNoMsg(TimeSpan.Zero);
    }

    [Fact]
    public async Task The_end_of_the_session_is_the_end_of_it()
    {
        var zab = await Connect();
        var over = Stand(zab);
        zab.Abandon();
        Assert.Equal(new LeadershipOver("/e", ZabError.SessionExpired), await over.WaitAsync(Hang.Limit));
    }

    [Fact]
    public async Task A_failure_that_passes_is_logged_and_tried_again()
    {
        var (zab, attempts) = (await Connect(), 0);
        var election = new ZabElection(
            _ => attempts++ == 0 ? throw ZabException.For(ZabError.OperationTimeout) : ValueTask.FromResult(zab),
            "/e", "a");
        EventFilter.Warning(start: "Could not join the election /e").ExpectOne(void () => Stand(election, default));
        Win(8);
    }

    [Fact]
    public async Task A_missing_chroot_ends_the_candidacy()
    {
        var over = Stand(await Connect());
        Created(Next<Create>(), 7);
        // A listing that was sent behind the create is repeated if it lacks the node.
        List();
        List();
        Answer(Next<Delete>(), DoneReply.Instance);
        Answer(Next<Exists>(), new ErrorReply(ZabError.NoNode));
        Assert.Equal(new LeadershipOver("/e", ZabError.NoNode), await over.WaitAsync(Hang.Limit));
    }

    private Task<LeadershipOver?> Stand(ZabClient zab, CancellationToken leave = default) =>
        Stand(new ZabElection(zab, "/e", "a"), leave);

    private Task<LeadershipOver?> Stand(ZabElection election, CancellationToken leave) =>
        Task.Run(() => new Candidacy(election, TestActor.Tell, Log).RunAsync(leave));

    /// <summary>Returns the next request, after answering heartbeats and removals of watches.</summary>
    private List<NumberedRequest> Next<T>()
    {
        while (true)
        {
            if (_requests.Count == 0) Receive(1).ForEach(_requests.Enqueue);
            var request = _requests.Dequeue();
            if (request.Operation is T) return [request];
            Assert.True(request.Operation is Sync or RemoveWatches, $"Unexpected: {request.Operation}");
            Answer([request], request.Operation is Sync ? new SyncReply("/") : DoneReply.Instance);
        }
    }

    private string Created(List<NumberedRequest> create, long token)
    {
        var node = $"{((Create)create[0].Operation).Path}{token:D10}";
        Answer(create, new CreatedReply(node, new Stat { CreatedZxid = token }));
        return node;
    }

    private void List(params string[] nodes) =>
        Answer(Next<GetChildren>(), new ChildrenReply([.. nodes.Select(static node => node["/e/".Length..])], default));

    private string Win(long token)
    {
        var node = Created(Next<Create>(), token);
        ExpectNoMsg(TimeSpan.Zero);
        List(node);
        ExpectMsg(new BecomeLeader("/e", token));
        return node;
    }

    private string Lead(long token)
    {
        var node = Win(token);
        Answer(Next<GetData>(), new DataReply([], default));
        return node;
    }

    private void Release(string node)
    {
        var delete = Next<Delete>();
        Assert.Equal(node, ((Delete)delete[0].Operation).Path);
        Answer(delete, DoneReply.Instance);
    }
}
