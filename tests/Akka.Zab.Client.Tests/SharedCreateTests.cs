using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Tests;

/// <summary>Concurrent creates of one name in one session.</summary>
public sealed class SharedCreateTests : ClientTestKit
{
    private static readonly CreatedReply Created = new("/n", new Stat { CreatedZxid = 7 });

    [Fact]
    public async Task Calls_share_the_next_create_but_not_the_one_in_flight()
    {
        var zab = await Connect();
        var first = CreateAsync(zab, 1);
        var inFlight = Receive(1);
        Task<long>[] later = [CreateAsync(zab, 2), CreateAsync(zab, 3), CreateAsync(zab, 4)];

        Answer(inFlight, new ErrorReply(ZabError.NodeExists));
        AnswerCreateOf(2, Created);

        await Assert.ThrowsAsync<NodeExistsException>(() => first);
        Assert.Equal(7, await later[0]);
        foreach (var call in later[1..]) await Assert.ThrowsAsync<NodeExistsException>(() => call);
    }

    [Fact]
    public async Task A_refusal_is_shared_only_by_calls_with_the_same_data()
    {
        var zab = await Connect();
        var first = CreateAsync(zab, 1);
        var (large, same, small) = (CreateAsync(zab, 2), CreateAsync(zab, 2), CreateAsync(zab, 3));

        AnswerCreateOf(1, new ErrorReply(ZabError.MarshallingError));
        AnswerCreateOf(2, new ErrorReply(ZabError.MarshallingError));
        AnswerCreateOf(3, Created);

        foreach (var call in (Task[])[first, large, same])
            Assert.Equal(ZabError.MarshallingError, (await Assert.ThrowsAnyAsync<ZabException>(() => call)).Error);
        Assert.Equal(7, await small);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_call_beside_a_cancelled_one_waits_until_that_is_undone(bool beginsBeforeCancellation)
    {
        var zab = await Connect();
        using var stop = new CancellationTokenSource();
        var cancelled = CreateAsync(zab, 1, stop.Token);
        var inFlight = Receive(1);
        var next = beginsBeforeCancellation ? CreateAsync(zab, 2) : null;
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);

        next ??= CreateAsync(zab, 2);
        Answer(inFlight, Created);
        var deleting = Receive(1);
        Assert.Equal(new Multi([new CheckAccess("/n", Permissions.Read, 7), new Delete("/n")]), deleting[0].Operation);
        Answer(deleting, new MultiReply([DoneReply.Instance, DoneReply.Instance]));
        AnswerCreateOf(2, Created);

        Assert.Equal(7, await next);
    }

    [Fact]
    public async Task A_cancelled_call_leaves_its_turn_to_those_that_would_share_its_answer()
    {
        var zab = await Connect();
        using var stop = new CancellationTokenSource();
        var first = CreateAsync(zab, 1);
        var (cancelled, next) = (CreateAsync(zab, 2, stop.Token), CreateAsync(zab, 3));
        await stop.CancelAsync();

        AnswerCreateOf(1, new ErrorReply(ZabError.NodeExists));
        AnswerCreateOf(3, Created);

        await Assert.ThrowsAsync<NodeExistsException>(() => first);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        Assert.Equal(7, await next);
    }

    private static Task<long> CreateAsync(ZabClient zab, byte data, CancellationToken cancellationToken = default) =>
        OwnedZnode.CreateAsync(zab, "/n", [data], MissingParents.Refuse, cancellationToken)
            .WaitAsync(Hang.Limit, CancellationToken.None);

    private void AnswerCreateOf(byte data, Reply reply)
    {
        var sent = Receive(1);
        Assert.Equal([data], Assert.IsType<Create>(Assert.Single(sent).Operation).Data!);
        Answer(sent, reply);
    }
}
