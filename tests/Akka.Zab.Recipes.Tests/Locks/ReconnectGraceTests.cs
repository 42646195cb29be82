using System.Runtime.CompilerServices;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Recipes.Tests.Locking;

/// <summary>How long a try waits for a lost connection.</summary>
public sealed class ReconnectGraceTests
{
    private readonly FakeTimeProvider _clock = new();
    private readonly ClientSession _session;

    public ReconnectGraceTests()
    {
        _session = new ClientSession(_clock);
        _session.Lease.Agreed(TimeSpan.FromSeconds(30));
        _session.Changed(ConnectionState.Connected);
    }

    [Theory, InlineData(30, 3_000), InlineData(3, 1_500)]
    public void It_counts_from_the_disconnect_and_later_tries_get_none(int sessionSeconds, int graceMs)
    {
        _session.Lease.Agreed(TimeSpan.FromSeconds(sessionSeconds));
        using var before = Try();
        After(5_000, ConnectionState.Disconnected);
        After(1_000);
        using var during = Try();

        After(graceMs - 1_001);
        Assert.False(before.Token.IsCancellationRequested || during.Token.IsCancellationRequested);

        After(1);
        using var later = Try();
        Assert.All([before, during, later], static deadline => Assert.True(deadline.Token.IsCancellationRequested));
    }

    [Theory, InlineData(1_000), InlineData(5_000)]
    public void A_call_gets_it_only_once(int connectedMs)
    {
        using var deadline = Try();
        After(0, ConnectionState.Disconnected);
        After(1_000, ConnectionState.Connected);
        After(connectedMs);
        Assert.False(deadline.Token.IsCancellationRequested);

        After(0, ConnectionState.Disconnected);
        After(1_000);

        Assert.True(deadline.Token.IsCancellationRequested);
    }

    [Fact]
    public void The_callers_token_cancels_at_once()
    {
        using var caller = new CancellationTokenSource();
        using var deadline = Try(caller.Token);
        After(0, ConnectionState.Disconnected);

        caller.Cancel();

        Assert.True(deadline.Token.IsCancellationRequested);
    }

    [Fact]
    public async Task The_next_try_waits_for_a_cleanup_that_starts_just_after_the_reconnect()
    {
        using var deadline = Try();
        After(0, ConnectionState.Disconnected);
        After(3_000, ConnectionState.Connected);

        await deadline.FinishAsync(new TaskCompletionSource().Task);

        Assert.False(_session.Outage.Cleanups.IsCompleted);
    }

    [Fact]
    public void The_client_keeps_nothing_of_a_try_that_has_ended()
    {
        var ended = EndedTry();

        GC.Collect();

        Assert.False(ended.IsAlive);
        GC.KeepAlive(_session);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private WeakReference EndedTry()
    {
        using var deadline = Try();
        return new WeakReference(deadline);
    }

    private Deadline Try(CancellationToken cancellationToken = default) =>
        new(TimeSpan.Zero, _clock, _session, cancellationToken);

    private void After(int milliseconds, ConnectionState? state = null)
    {
        _clock.Advance(TimeSpan.FromMilliseconds(milliseconds));
        if (state is { } next) _session.Changed(next);
    }
}
