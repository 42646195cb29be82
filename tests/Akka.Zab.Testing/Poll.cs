namespace Akka.Zab.Testing;

/// <summary>Waits for a state that no event announces.</summary>
public static class Poll
{
    /// <summary>Reads a value until it is the expected one, and returns it.</summary>
    /// <exception cref="TimeoutException">The time is over. The message has the last value.</exception>
    public static async Task<T> ForAsync<T>(
        Func<Task<T>> read, Func<T, bool> isExpected, TimeSpan timeout, int intervalMs = 50)
    {
        T value = default!;
        return await HoldsAsync(async () => isExpected(value = await read()), timeout, intervalMs)
            ? value
            : throw new TimeoutException($"Still {value} after {timeout}.");
    }

    /// <summary>Waits until a condition holds. Returns false if the time is over first.</summary>
    public static async Task<bool> HoldsAsync(Func<Task<bool>> condition, TimeSpan timeout, int intervalMs = 50)
    {
        using var deadline = new CancellationTokenSource(timeout);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(intervalMs));
        while (!await condition())
        {
            if (deadline.IsCancellationRequested) return false;
            await timer.WaitForNextTickAsync();
        }
        return true;
    }

    /// <summary>Waits until a condition holds.</summary>
    /// <exception cref="TimeoutException">The time is over.</exception>
    public static Task UntilAsync(Func<Task<bool>> condition, TimeSpan timeout, int intervalMs = 50) =>
        ForAsync(condition, static holds => holds, timeout, intervalMs);

    /// <inheritdoc cref="UntilAsync(Func{Task{bool}}, TimeSpan, int)"/>
    public static Task UntilAsync(Func<bool> condition, TimeSpan timeout, int intervalMs = 50) =>
        UntilAsync(() => Task.FromResult(condition()), timeout, intervalMs);
}
