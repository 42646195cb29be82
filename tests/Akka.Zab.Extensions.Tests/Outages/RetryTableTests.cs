using Akka.Zab.Client;
using static Akka.Zab.Client.ZabError;

namespace Akka.Zab.Extensions.Tests.Outages;

/// <summary>Each long-running API against each error.</summary>
public sealed class RetryTableTests(OneServer server) : IClassFixture<OneServer>
{
    private static readonly ZabError[] Errors =
        [SessionExpired, ThrottledOp, NotReadOnly, NoNode, QuotaExceeded, NoAuth];

    // One column for each of the errors: the API continues (+) or ends with it (x), or it is no failure there (.).
    [Theory]
    [InlineData("x+++xx", nameof(RetryCase.ElectionOfClientAsync))]
    [InlineData("++++xx", nameof(RetryCase.ElectionOfSessionsAsync))]
    [InlineData("++++xx", nameof(RetryCase.JoinElectionAsync))]
    [InlineData("++++xx", nameof(RetryCase.AcquireLockAsync))]
    [InlineData("+++++x", nameof(RetryCase.PartitionsAsync))]
    [InlineData("++++++", nameof(RetryCase.PresenceAsync))]
    [InlineData("++++++", nameof(RetryCase.LeaderServiceAsync))]
    [InlineData("+++..x", nameof(RetryCase.WatchOfSessionsAsync))]
    [InlineData("x++...", nameof(RetryCase.CacheOfClientAsync))]
    [InlineData("+++...", nameof(RetryCase.CacheOfSessionsAsync))]
    [InlineData("+++..x", nameof(RetryCase.DiscoveryAsync))]
    [InlineData("+++..x", nameof(RetryCase.ChangeFeedAsync))]
    [InlineData("++x..x", nameof(RetryCase.ReleaseLockAsync))]
    [InlineData("++x..x", nameof(RetryCase.ReleaseNameAsync))]
    public async Task An_API_continues_or_ends_with_the_error(string expected, string api)
    {
        var outcomes = Errors.Select((error, i) => expected[i] == '.' ? Task.FromResult('.') : RunAsync(api, error));

        Assert.Equal(expected, new string(await Task.WhenAll(outcomes)));
    }

    private async Task<char> RunAsync(string api, ZabError error)
    {
        using var relay = new RefusingRelay(server, error);
        await using var run = new RetryCase(server, relay, await server.ChrootAsync());
        try
        {
            await typeof(RetryCase).GetMethod(api)!.CreateDelegate<Func<Task>>(run)().WaitAsync(Hang.Limit);
            Assert.True(relay.Refused.IsCompleted);
            return '+';
        }
        catch (ZabException e) when (e.Error == error)
        {
            return 'x';
        }
    }
}
