using Akka.Zab.Client;
using Akka.Zab.Pages.Frame;

namespace Akka.Zab.Pages.History;

/// <summary>
/// Runs the history queries of one component, in the user's session. Starting over or disposing it cancels the queries in flight,
/// which then throw <see cref="OperationCanceledException"/>; Blazor ignores a cancelled handler.
/// </summary>
internal sealed class HistoryReader(Visitor visitor, Live live) : IDisposable
{
    private const string NoQuorum =
        "The ensemble has no quorum. Until it has one, the history can be read only on a server with akka.zab.read-only-mode = on.";

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    private CancellationTokenSource _current = new();

    /// <summary>Cancels the queries in flight, and returns the token of the next ones.</summary>
    public CancellationToken Restart()
    {
        Dispose();
        return (_current = new CancellationTokenSource()).Token;
    }

    /// <summary>Runs a query, and turns its failure into a message.</summary>
    public async Task<Outcome<T>> ReadAsync<T>(Func<ZabClient, CancellationToken, Task<T>> query, CancellationToken cancellationToken)
    {
        // Without this, the query would wait for the connection to time out.
        if (live.State is { HasNoQuorum: true } && !visitor.HasReadOnlyMode) return new(default, NoQuorum);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(_timeout);
        Outcome<T> outcome;
        try
        {
            // The query leaves the page's thread, so that a long result does not hold up clicks.
            var token = limit.Token;
            outcome = new(await Task.Run(() => visitor.UseAsync(zab => query(zab, token)), token));
        }
        catch (Exception e) when (e is ZabException or TimeoutException or OperationCanceledException or ArgumentException)
        {
            outcome = new(default, Explain(e, live.State is { HasNoQuorum: true }));
        }
        // Checked on the page's thread, so that a superseded result is never shown.
        cancellationToken.ThrowIfCancellationRequested();
        return outcome;
    }

    /// <summary>Finds the state of the tree at a point.</summary>
    public Task<Outcome<Moment>> ResolveAsync(HistoryPoint point, CancellationToken cancellationToken) =>
        ReadAsync(async (zab, token) => new Moment(point, await zab.ResolvePointAsync(point, token)), cancellationToken);

    private static string Explain(Exception failure, bool hasNoQuorum) => failure switch
    {
        HistoryUnavailableException or ThrottledException or ArgumentException => failure.Message,
        NoAuthException denied => $"You may not read {denied.Path ?? "this znode"}. Its history needs READ permission both then and now.",
        NoNodeException => "This znode did not exist then.",
        _ when hasNoQuorum => NoQuorum,
        OperationCanceledException => $"The query took more than {_timeout.TotalSeconds:0} s. Choose a later time or a smaller subtree.",
        _ => failure.Message,
    };

    public void Dispose()
    {
        if (!_current.IsCancellationRequested) _current.Cancel();
        _current.Dispose();
    }
}
