using System.Runtime.CompilerServices;

namespace Akka.Zab.Client;

/// <summary>
/// Operators for async streams. Those of .NET continue on the caller's synchronization context, which deadlocks a
/// caller that blocks.
/// </summary>
internal static class AsyncStreams
{
    /// <summary>Returns the items of a type, without the first <paramref name="skip"/> of them.</summary>
    public static IAsyncEnumerable<T> Only<T>(this IAsyncEnumerable<object> items, int skip = 0)
    {
        return FilterAsync(default);

        async IAsyncEnumerable<T> FilterAsync([EnumeratorCancellation] CancellationToken cancellationToken)
        {
            var count = 0L;
            await foreach (var item in items.WithCancellation(cancellationToken).ConfigureAwait(false))
                if (item is T wanted && count++ >= skip) yield return wanted;
        }
    }

    /// <summary>Reads a stream to its end, and returns its items, or those that match.</summary>
    public static async Task<List<T>> CollectAsync<T>(this IAsyncEnumerable<T> items, Func<T, bool>? matches = null)
    {
        var found = new List<T>();
        await foreach (var item in items.ConfigureAwait(false))
            if (matches?.Invoke(item) != false) found.Add(item);
        return found;
    }

    /// <summary>Returns the first item that matches; null if none does.</summary>
    public static async Task<T?> FindAsync<T>(this IAsyncEnumerable<T> items, Func<T, bool> matches) where T : class
    {
        await foreach (var item in items.ConfigureAwait(false))
            if (matches(item)) return item;
        return null;
    }
}
