using System.Net;
using System.Text;

namespace Akka.Zab.Benchmarks.Failures;

/// <summary>
/// Writes through etcd's JSON gateway. etcd loses a write that it forwards to a silent leader, and reports that only
/// after 7 seconds. So this client sends another write every 20 ms until one of them is acknowledged.
/// </summary>
internal sealed class EtcdWriter(IPEndPoint server) : Writer
{
    private static readonly TimeSpan RepeatInterval = TimeSpan.FromMilliseconds(20);

    // Limits the number of pending requests, each of which has a connection.
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan AttemptTime = TimeSpan.FromSeconds(10);

    private readonly HttpClient http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = RequestTimeout };

    private readonly string put =
        $$"""{"key":"{{Convert.ToBase64String(Encoding.ASCII.GetBytes($"writer-{server.Port}"))}}","value":"AQ=="}""";

    private int disconnects;

    public override int Disconnects => disconnects;

    public override void Dispose() => http.Dispose();

    protected override async Task<bool> TryWriteAsync()
    {
        var acknowledged = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        for (var sent = 0; !acknowledged.Task.IsCompleted && sent < AttemptTime / RepeatInterval; sent++)
        {
            _ = PutAsync(acknowledged);
            await Task.WhenAny(acknowledged.Task, Task.Delay(RepeatInterval));
        }

        return acknowledged.Task.IsCompleted;
    }

    private async Task PutAsync(TaskCompletionSource acknowledged)
    {
        try
        {
            using var body = new StringContent(put);
            using var answer = await http.PostAsync($"http://{server}/v3/kv/put", body);
            if (answer.IsSuccessStatusCode)
                acknowledged.TrySetResult();
        }
        catch (OperationCanceledException)
        {
            // A later request takes its place.
        }
        catch (HttpRequestException)
        {
            Interlocked.Increment(ref disconnects);
        }
    }
}
