using Akka.Zab.Client.Actors;

namespace Akka.Zab.Client.Tests;

/// <summary>Requests of one actor for the same persistent watch that are in flight together.</summary>
public sealed class ActorWatchesTests : ClientTestKit
{
    private static readonly AddWatch Request = new("/price", AddWatchMode.Persistent);

    [Theory, InlineData(ZabError.OperationTimeout), InlineData(ZabError.ChangesForgotten)]
    public async Task A_watch_that_is_confirmed_after_an_earlier_request_has_failed_reports_changes(ZabError error)
    {
        var watches = await SendTwiceAsync();
        var change = new WatchEvent(WatchEventType.NodeDataChanged, "/price", 7);

        watches.OnReply(Request, TestActor, new ErrorReply(error));
        watches.OnReply(Request, TestActor, DoneReply.Instance);
        watches.OnEvent(change);

        Assert.Equal(DoneReply.Instance, watches.Execute(new CheckWatches("/price", WatchType.Any), TestActor));
        await ExpectMsgAsync(change);
    }

    [Fact]
    public async Task A_watch_ends_when_all_its_requests_have_failed()
    {
        var watches = await SendTwiceAsync();

        watches.OnReply(Request, TestActor, new ErrorReply(ZabError.OperationTimeout));
        watches.OnReply(Request, TestActor, new ErrorReply(ZabError.OperationTimeout));

        Assert.IsType<ErrorReply>(watches.Execute(new CheckWatches("/price", WatchType.Any), TestActor));
    }

    private async Task<ActorWatches> SendTwiceAsync()
    {
        var watches = new ActorWatches(CreateTestProbe(), static _ => { });
        watches.Use(await Connect());
        watches.OnSending(Request, TestActor);
        watches.OnSending(Request, TestActor);
        return watches;
    }
}
