using System.Collections.Concurrent;
using System.Linq.Expressions;
using System.Reflection;

namespace Akka.Zab.Recipes.Tests.Contexts;

/// <summary>
/// Starts calls under a synchronization context, and records those that post to it. A post would deadlock a thread that
/// blocks on the call, as that of a user interface does.
/// </summary>
internal sealed class ContextCalls
{
    /// <summary>The methods that were called, by <see cref="NameOf"/>.</summary>
    public HashSet<string> Called { get; } = [];

    /// <summary>The methods that have posted to their caller's context.</summary>
    public ConcurrentQueue<string> Posted { get; } = [];

    public static string NameOf(MethodInfo method) => $"{method.DeclaringType!.Name}.{method.Name}";

    /// <summary>Starts a call, and returns its task.</summary>
    public T Start<T>(Expression<Func<T>> call) => Under(Record(call), call.Compile(preferInterpretation: true));

    /// <summary>Reads a stream to its end, or to a number of items.</summary>
    public async Task ReadAsync<T>(Expression<Func<IAsyncEnumerable<T>>> call, int count = int.MaxValue)
    {
        var (name, items) = (Record(call), Start(call).GetAsyncEnumerator());
        var read = 0;
        while (read < count && await Under(name, items.MoveNextAsync)) read++;
        await Under(name, items.DisposeAsync);
        Assert.True(read > 0, $"{name} yielded nothing.");
    }

    private string Record(LambdaExpression call)
    {
        var name = NameOf(((MethodCallExpression)call.Body).Method);
        Called.Add(name);
        return name;
    }

    private T Under<T>(string name, Func<T> start)
    {
        var previous = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(new RecordingContext(() => Posted.Enqueue(name)));
        try
        {
            return start();
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(previous);
        }
    }

    private sealed class RecordingContext(Action onPost) : SynchronizationContext
    {
        public override void Post(SendOrPostCallback d, object? state)
        {
            onPost();
            base.Post(d, state);
        }
    }
}
