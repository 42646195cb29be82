namespace Akka.Zab.Client.Subtrees;

/// <summary>Sends many writes with a bounded number of requests and bytes in flight. A session executes them in order.</summary>
internal static class WritePipeline
{
    private const int MaxBytesInFlight = 4 * 1024 * 1024;

    /// <summary>Calls <paramref name="done"/> after each write, and stops at the first failure. Writes in flight may still succeed.</summary>
    /// <exception cref="ZabException">A write failed.</exception>
    public static async Task SendAsync(ZabClient client, IEnumerable<Request> writes, Action done, CancellationToken cancellationToken)
    {
        var pending = new Queue<(Request Write, Task<Reply> Reply)>();
        var bytes = 0L;
        foreach (var write in writes)
        {
            while (pending.Count >= SubtreeExport.Window || bytes > MaxBytesInFlight) await CompleteOldestAsync().ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
            pending.Enqueue((write, client.CallAsync(write, cancellationToken)));
            bytes += SizeOf(write);
        }
        while (pending.Count > 0) await CompleteOldestAsync().ConfigureAwait(false);

        async Task CompleteOldestAsync()
        {
            var (write, reply) = pending.Dequeue();
            bytes -= SizeOf(write);
            var answer = await reply.ConfigureAwait(false);
            if (answer is ErrorReply) ZabClient.Expect<DoneReply>(answer, RequestValidation.PathOf(write));
            done();
        }
    }

    private static int SizeOf(Request write) => ((write as Create)?.Data ?? (write as SetData)?.Data)?.Length ?? 0;
}
