using Akka.Zab.Client.Recipes;
using static Akka.Zab.Client.ZabError;

namespace Akka.Zab.Client.Tests;

/// <summary>What the retry loop of the recipes reports, and when it gives up.</summary>
public class RetryLoopTests : ClientTestKit
{
    private readonly RetryBackoff _noPause = new(TimeSpan.Zero, TimeSpan.Zero);

    [Fact]
    public async Task Each_kind_of_failure_is_reported_once_until_there_is_progress()
    {
        var (source, reported) = (new SessionSource(await Connect()), new List<ZabError>());
        var policy = new RetryPolicy(RetryScope.RefusedWrite)
        {
            Report = failure => reported.Add(((ZabException)failure).Error),
            Backoff = _noPause,
        };

        await source.RetryAsync(Failing(NotReadOnly, SystemError, OperationTimeout, NotReadOnly), policy, default);
        policy.Reset();
        await source.RetryAsync(Failing(SystemError), policy, default);

        Assert.Equal([NotReadOnly, SystemError, SystemError], reported);
    }

    [Fact]
    public async Task A_recipe_without_a_log_reports_to_that_of_its_client()
    {
        var source = new SessionSource(await Connect());
        var policy = new RetryPolicy(RetryScope.Transient) { Backoff = _noPause };

        await EventFilter.Warning(contains: ZabException.For(ThrottledOp).Message)
            .ExpectOneAsync(() => source.RetryAsync(Failing(ThrottledOp), policy, default));
    }

    [Fact]
    public async Task A_source_that_returns_an_ended_client_again_ends_the_loop()
    {
        var zab = await Connect();
        zab.Abandon();
        await ZabSessions.WhenOverAsync(zab, default);

        await Assert.ThrowsAsync<SessionExpiredException>(() => new SessionSource(_ => ValueTask.FromResult(zab))
            .RetryAsync(Failing(SessionExpired, SessionExpired), new RetryPolicy(RetryScope.Transient), default));
    }

    private static Func<ZabClient, Task> Failing(params ZabError[] errors)
    {
        var left = new Queue<ZabError>(errors);
        return _ => left.TryDequeue(out var error) ? throw ZabException.For(error) : Task.CompletedTask;
    }
}
