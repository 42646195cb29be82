using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Recipes.Tests;

/// <summary>Concurrent updates of one counter or value by one session.</summary>
public sealed class BusyValueTests(Ensembles ensembles) : TestsOfEnsembles(ensembles)
{
    private const string Path = "/n";

    private readonly FakeTimeProvider _clock = new();

    [Fact]
    public async Task Waiting_adds_are_one_write_and_each_gets_its_own_number()
    {
        await using var zab = await ConnectAsync();
        var blocker = await BlockAsync(zab, "1000");

        var adds = Enumerable.Range(0, 250).Select(_ => new ZabCounter(zab, Path).AddAsync(2, Patient)).ToList();
        await blocker.ReleaseAsync();

        Assert.Equal(Enumerable.Range(1, 250).Select(static n => 1000L + (2 * n)), await Task.WhenAll(adds));
        Assert.Equal(2, (await zab.GetDataAsync(Path)).Stat.Version);
    }

    [Fact]
    public async Task An_add_that_overflows_or_is_cancelled_fails_alone()
    {
        await using var zab = await ConnectAsync();
        var (counter, blocker) = (new ZabCounter(zab, Path), await BlockAsync(zab, "1000"));
        using var stop = new CancellationTokenSource();

        Task<long>[] adds = [counter.AddAsync(500, stop.Token), counter.AddAsync(long.MaxValue), counter.AddAsync(1)];
        await stop.CancelAsync();
        var cancelled = await Assert.ThrowsAnyAsync<OperationCanceledException>(() => adds[0].WaitAsync(Patient));
        await blocker.ReleaseAsync();

        Assert.Equal(stop.Token, cancelled.CancellationToken);
        await Assert.ThrowsAsync<OverflowException>(() => adds[1].WaitAsync(Patient));
        Assert.Equal((1001, 1001), (await adds[2], await counter.GetAsync()));
    }

    [Fact]
    public async Task Adds_that_all_overflow_or_are_cancelled_write_nothing()
    {
        await using var zab = await ConnectAsync();
        var (counter, blocker) = (new ZabCounter(zab, Path), await BlockAsync(zab, "1"));
        using var stop = new CancellationTokenSource();

        Task<long>[] adds = [counter.AddAsync(1, stop.Token), counter.AddAsync(long.MaxValue)];
        await stop.CancelAsync();
        await blocker.ReleaseAsync();

        await Assert.ThrowsAsync<OverflowException>(() => adds[1].WaitAsync(Patient));
        Assert.Equal(1, (await zab.GetDataAsync(Path)).Stat.Version);
    }

    [Fact]
    public async Task A_failed_write_fails_its_adds_and_no_later_one()
    {
        await using var zab = await ConnectAsync();
        var (counter, blocker) = (new ZabCounter(zab, Path), await BlockAsync(zab, "many"));

        Task<long>[] adds = [counter.AddAsync(1, Patient), counter.AddAsync(1, Patient)];
        await blocker.ReleaseAsync();

        foreach (var add in adds) await Assert.ThrowsAsync<InvalidDataException>(() => add);
        await zab.SetDataAsync(Path, "7"u8.ToArray());
        Assert.Equal(8, await counter.AddAsync(1, Patient));
    }

    [Fact]
    public async Task Updates_take_turns_in_call_order_even_if_one_is_cancelled_or_throws()
    {
        await using var zab = await ConnectAsync();
        var (value, blocker, calls) = (new ZabValue(zab, Path), await BlockAsync(zab, ""), 0);
        using var stop = new CancellationTokenSource();

        var cancelled = value.UpdateAsync(static _ => [0], stop.Token);
        var failed = value.UpdateAsync(static _ => throw new FormatException(), Patient);
        var updates = Enumerable.Range(1, 100).Select(n => value.UpdateAsync(data => Append(data, n), Patient))
            .ToList();
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        await zab.SyncAsync();
        await blocker.ReleaseAsync();

        await Assert.ThrowsAsync<FormatException>(() => failed);
        Assert.Equal(Enumerable.Range(1, 100).Select(static n => (byte)n), (await Task.WhenAll(updates))[^1].Data);
        Assert.Equal(100, calls);

        byte[] Append(byte[]? data, int n)
        {
            Interlocked.Increment(ref calls);
            return [.. data ?? [], (byte)n];
        }
    }

    [Fact]
    public async Task A_callback_that_runs_for_a_second_loses_its_turn()
    {
        await using var zab = await ConnectAsync();
        var blocker = await BlockAsync(zab, "5");
        var add = new ZabCounter(zab, Path).AddAsync(1, Patient);

        _clock.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(1, await add);
        await blocker.ReleaseAsync();
        Assert.Equal(5, await new ZabCounter(zab, Path).GetAsync());
    }

    [Fact]
    public async Task An_update_that_keeps_conflicting_loses_its_turn_after_a_second()
    {
        var other = await Client(Via.Wire);
        await using var zab = await ConnectAsync(new FixedRandom(0));
        var (attempts, next) = (0, Task.CompletedTask);
        TaskCompletionSource entered = new(TaskCreationOptions.RunContinuationsAsynchronously), queued = new();

        // If the read is answered before it is awaited, the callback runs on the caller's thread.
        var starved = Task.Run(() => new ZabValue(zab, Path).UpdateAsync(Conflict, Patient));
        await entered.Task.WaitAsync(Patient);
        next = new ZabValue(zab, Path).UpdateAsync(static _ => [1], Patient);
        queued.SetResult();

        await starved;
        await next;

        byte[] Conflict(byte[]? _)
        {
            entered.TrySetResult();
            queued.Task.Wait(Patient);
            if (++attempts == 4) next.Wait(Patient);
            if (attempts >= 4) return [];
            // No single call of the callback takes a second.
            _clock.Advance(TimeSpan.FromMilliseconds(400));
            other.SetDataAsync(Path, []).Wait(Patient);
            return [];
        }
    }

    [Fact]
    public async Task A_callback_that_updates_its_own_path_does_not_wait_for_itself()
    {
        await using var zab = await ConnectAsync();
        var value = new ZabValue(zab, Path);

        var updated = await value.UpdateAsync(Nest, Patient);

        Assert.Equal([1, 2], updated.Data);

        byte[] Nest(byte[]? data)
        {
            if (data is not [1]) Task.Run(() => value.UpdateAsync(static _ => [1], Patient)).Wait(Patient);
            return [.. data ?? [], 2];
        }
    }

    [Fact]
    public async Task An_update_pauses_from_its_second_conflict_on()
    {
        var (other, attempts) = (await Client(Via.Wire), 0);
        await using var zab = await ConnectAsync();

        var update = new ZabValue(zab, Path).UpdateAsync(Conflict, Patient);
        await Poll.UntilAsync(() => Volatile.Read(ref attempts) >= 2, Patience, intervalMs: 1);
        for (var i = 0; i < 10; i++) await zab.SyncAsync();

        Assert.Equal(2, attempts);
        await Poll.UntilAsync(IsDoneAfterAMillisecond, Patience, intervalMs: 1);
        await update;

        byte[] Conflict(byte[]? _)
        {
            if (attempts < 2) other.SetDataAsync(Path, []).Wait(Patient);
            Interlocked.Increment(ref attempts);
            return [];
        }

        bool IsDoneAfterAMillisecond()
        {
            _clock.Advance(TimeSpan.FromMilliseconds(1));
            return update.IsCompleted;
        }
    }

    [Theory, InlineData(1, 0), InlineData(2, 4), InlineData(5, 32), InlineData(1000, 32)]
    public void The_pause_after_conflicts_grows_to_32_ms(int conflicts, int longestMs) =>
        Assert.Equal(TimeSpan.FromMilliseconds(longestMs / 2), UpdatePacing.PauseAfter(conflicts, chance: 0.5));

    [Fact]
    public void A_busy_session_rests_for_a_tenth_of_its_time()
    {
        var turn = TimeSpan.FromMilliseconds(3);
        var rests = Enumerable.Range(0, 6000).Count(n => UpdatePacing.MustRest(turn, chance: n / 6000.0));

        Assert.Equal(0.1, rests * UpdatePacing.Rest / ((rests * UpdatePacing.Rest) + (6000 * turn)), precision: 2);
    }

    [Fact]
    public async Task A_rest_delays_the_next_update_but_not_the_caller_whose_update_is_done()
    {
        await using var zab = await ConnectAsync(new FixedRandom(0));
        var blocker = await BlockAsync(zab, "1");
        var add = new ZabCounter(zab, Path).AddAsync(1, Patient);

        _clock.Advance(TimeSpan.FromMilliseconds(1));
        await blocker.ReleaseAsync();
        for (var i = 0; i < 10; i++) await zab.SyncAsync();

        Assert.False(add.IsCompleted);
        _clock.Advance(UpdatePacing.Rest);
        Assert.Equal(2, await add);
    }

    [Fact]
    public async Task A_session_with_one_caller_rests_too()
    {
        await using var zab = await ConnectAsync(new FixedRandom(0));
        var blocker = await BlockAsync(zab, "1");
        _clock.Advance(TimeSpan.FromMilliseconds(1));
        await blocker.ReleaseAsync();

        var add = new ZabCounter(zab, Path).AddAsync(1, Patient);
        for (var i = 0; i < 10; i++) await zab.SyncAsync();

        Assert.False(add.IsCompleted);
        _clock.Advance(UpdatePacing.Rest);
        Assert.Equal(2, await add);
    }

    private async Task<ZabClient> ConnectAsync(Random? random = null) => await ZabClient.ConnectAsync(
        Ensembles.Address(Via.Wire) + await RootAsync(Via.Wire),
        DenyOpenServer.Options with { Time = _clock, Random = random ?? new FixedRandom(0.999) });

    /// <summary>Starts an update whose callback keeps the turn until it is released.</summary>
    private async Task<Blocker> BlockAsync(ZabClient zab, string text)
    {
        var entered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var released = new TaskCompletionSource();
        var update = Task.Run(() => new ZabValue(zab, Path).UpdateAsync(_ =>
        {
            entered.TrySetResult();
            released.Task.Wait(Patient);
            return Encoding.ASCII.GetBytes(text);
        }));
        await entered.Task.WaitAsync(Patient);
        return new Blocker(released, update);
    }

    private sealed record Blocker(TaskCompletionSource Released, Task Update)
    {
        public Task ReleaseAsync()
        {
            Released.SetResult();
            return Update.WaitAsync(Patience);
        }
    }

    private sealed class FixedRandom(double chance) : Random(1)
    {
        public override double NextDouble() => chance;
    }
}
