using Akka.Dispatch;

namespace Akka.Zab.Client.Dispatch;

/// <summary>
/// What a thread does next. Each thread keeps the first actor that it gives work to, or the first few where little is to be
/// done or the machine is small; the pool gets the rest, so that they run beside it.
/// </summary>
internal static class HandOver
{
    /// <summary>What a thread keeps where waking another one would take longer than the work.</summary>
    public const int Few = 8;

    /// <summary>What it keeps otherwise. Of two processors the other one is seldom free when there is much to do.</summary>
    public static readonly int Usual = Environment.ProcessorCount <= 2 ? Few : 1;

    /// <summary>After so many actors in a row the pool gets the next, so that other work has its turn.</summary>
    private const int LongestRun = 32;

    [ThreadStatic]
    private static Thread? _thread;

    /// <summary>Keeps an actor with work for this thread.</summary>
    /// <returns>False if the thread keeps none, or has enough.</returns>
    public static bool TryTake(IRunnable actor)
    {
        // An actor that has more work than its share does not go before others.
        if (_thread is not { Keeps: > 0 } thread || thread.Next.Count >= thread.Keeps || ReferenceEquals(thread.Running, actor))
            return false;
        thread.Next.Enqueue(actor);
        return true;
    }

    /// <summary>From here on this thread keeps the first actors that it gives work to.</summary>
    /// <param name="keeps">How many at once.</param>
    /// <returns>Whether <see cref="Close"/> is to be called.</returns>
    public static bool Open(int keeps = 1)
    {
        var thread = _thread ??= new Thread();
        if (thread.Keeps > 0) return false;
        thread.Keeps = keeps;
        return true;
    }

    /// <summary>Runs the actors that were kept, and those to which they give work.</summary>
    /// <param name="isNeeded">
    /// Asked after each of them: whether this thread has something else to do. The pool gets the rest then.
    /// </param>
    public static void Close(Func<bool>? isNeeded = null)
    {
        var thread = _thread!;
        if (thread.Next.TryDequeue(out var next)) Go(thread, next, isNeeded);
        thread.Keeps = 0;
    }

    /// <summary>Gives an actor with work to the pool.</summary>
    public static void Queue(IRunnable actor) => ThreadPool.UnsafeQueueUserWorkItem(new Item(actor), preferLocal: false);

    private static void Go(Thread thread, IRunnable actor, Func<bool>? isNeeded = null)
    {
        try
        {
            for (var left = LongestRun; ; left--)
            {
                thread.Running = actor;
                actor.Run();
                if (left <= 1 || isNeeded?.Invoke() == true || !thread.Next.TryDequeue(out var next)) return;
                actor = next;
            }
        }
        finally
        {
            thread.Running = null;
            thread.Keeps = 0;
            // The run was long enough, or an actor threw.
            while (thread.Next.TryDequeue(out var next)) Queue(next);
        }
    }

    private sealed class Item(IRunnable actor) : IThreadPoolWorkItem
    {
        public void Execute()
        {
            var thread = _thread ??= new Thread();
            thread.Keeps = Usual;
            Go(thread, actor);
        }
    }

    private sealed class Thread
    {
        public int Keeps;
        public IRunnable? Running;
        public readonly Queue<IRunnable> Next = new();
    }
}
