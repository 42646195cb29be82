using System.Diagnostics;

namespace Akka.Zab.Compatibility.Tests.Dependents;

/// <summary>A process of a system that depends on ZooKeeper, with a temporary folder and an HTTP port on loopback.</summary>
internal sealed class DependentProcess(string name) : IDisposable
{
    private readonly TestFolder _folder = new("dependent");
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = Hang.Limit };
    private Process? _process;

    public string Folder => _folder;

    public int HttpPort { get; } = FreePorts.One();

    private string Log => Path.Combine(Folder, "output.log");

    public void Start(Command command) => _process = (command with { Folder = Folder }).UntilInputEnds(Log).Start();

    /// <summary>Sends a GET request, or a POST request if there is a body. Succeeded is false if the port is closed, too.</summary>
    public async Task<(bool Succeeded, string Text)> RequestAsync(string path, string? body = null)
    {
        var url = new Uri($"http://127.0.0.1:{HttpPort}{path}");
        try
        {
            using var content = body is null ? null : new StringContent(body);
            using var response = await (content is null ? _http.GetAsync(url) : _http.PostAsync(url, content));
            return (response.IsSuccessStatusCode, (await response.Content.ReadAsStringAsync()).Trim());
        }
        catch (HttpRequestException e)
        {
            return (false, e.Message);
        }
    }

    /// <summary>Polls a condition. Fails with the end of the log if the process exits or the timeout passes first.</summary>
    /// <param name="expectation">Completes the sentence "expected it to ...".</param>
    /// <param name="condition">The condition.</param>
    public async Task WaitUntilAsync(string expectation, Func<Task<bool>> condition)
    {
        if (!await Poll.HoldsAsync(CheckAsync, Hang.Limit, intervalMs: 100)) Fail($"timed out after {Hang.Limit}");

        async Task<bool> CheckAsync()
        {
            if (await condition()) return true;
            if (_process!.HasExited) Fail($"exited with {_process.ExitCode}");
            return false;
        }

        void Fail(string cause) =>
            Assert.Fail(
                $"{name} {cause}; expected it to {expectation}. Its log ends:\n"
                + $"{string.Join('\n', File.ReadLines(Log).TakeLast(30))}");
    }

    /// <summary>Sends <c>SIGKILL</c>, so the session is not closed.</summary>
    public void Kill()
    {
        _process?.StandardInput.Close();
        _process?.WaitForExit();
    }

    public void Dispose()
    {
        Kill();
        _process?.Dispose();
        _http.Dispose();
        _folder.Dispose();
    }
}
