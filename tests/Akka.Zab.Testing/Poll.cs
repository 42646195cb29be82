namespace Akka.Zab.Testing;

/// <summary>Waits for a state that no event announces.</summary>
public static class Poll
{
    /// <summary>Reads a value until it is the expected one, and returns it.</summary>
    /// <exception cref="TimeoutException">The time is over. The message has the last value.</exception>
    public static async Task<T> ForAsync<T>(
        Func<Task<T>> read, Func<T, bool> isExpected, TimeSpan timeout, int intervalMs = 50)
    {
        using var deadline = new CancellationTokenSource(timeout);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(intervalMs));
        while (true)
        {
            var value = await read();
            if (isExpected(value)) return value;
            if (deadline.IsCancellationRequested) throw new TimeoutException($"Still {value} after {timeout}.");
            await timer.WaitForNextTickAsync();
        }
    }

    /// <summary>Waits until a condition holds.</summary>
    /// <exception cref="TimeoutException">The time is over.</exception>
    public static Task UntilAsync(Func<Task<bool>> condition, TimeSpan timeout, int intervalMs = 50) =>
        ForAsync(condition, static holds => holds, timeout, intervalMs);

    /// <inheritdoc cref="UntilAsync(Func{Task{bool}}, TimeSpan, int)"/>
    public static Task UntilAsync(Func<bool> condition, TimeSpan timeout, int intervalMs = 50) =>
        UntilAsync(() => Task.FromResult(condition()), timeout, intervalMs);
}
