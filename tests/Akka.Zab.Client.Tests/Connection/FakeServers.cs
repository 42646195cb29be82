using System.Net;
using Akka.Zab.Client.Diagnostics;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Client.Tests.Connection;

/// <summary>A session machine on the test's own thread, with a fake clock and no I/O. The session timeout is 9 s.</summary>
internal sealed class FakeServers : ISessionEnvironment
{
    private readonly FakeTimeProvider _time = new();
    private readonly ClientContext _context;
    private readonly ITimer _timer;

    public FakeServers(ZabClientOptions? options = null)
    {
        _context = new ClientContext((options ?? new ZabClientOptions()) with { Time = _time }, new ClientTelemetry("fake", ""));
        Machine = new SessionMachine(this, _context);
        _timer = ClientThreads.CreateTimer(_time, Machine.OnTimer);
        Machine.Start();
    }

    public SessionMachine Machine { get; }

    public WatchHub Hub => _context.Hub;

    public List<Connect> Attempts { get; } = [];

    public ServerRotation Servers { get; } = new(["one:2181"], null);

    public int ServerCount => 1;

    public DnsEndPoint? LastServer => null;

    public bool IsStopped { get; private set; }

    public void Ask(Connect connect) => Attempts.Add(connect);

    public void StopAsking()
    {
    }

    // A timer without a delay would fire within the machine.
    public void WakeAfter(TimeSpan delay) => _timer.Change(delay > TimeSpan.Zero ? delay : TimeSpan.FromTicks(1), Timeout.InfiniteTimeSpan);

    public void Log(bool isWarning, string text)
    {
    }

    public void Stop() => IsStopped = true;

    public FakeConnection Accept(int? requestLimit = null)
    {
        var connection = new FakeConnection { RequestLimit = requestLimit };
        Machine.OnGranted(new SessionGrant(7, [1], 9000, IsReadOnly: false, long.MaxValue), connection);
        return connection;
    }

    public void Disconnect() => Machine.OnDisconnected(DisconnectReason.NotServing, "it closed the connection");

    public Task<Reply> Call(Request request)
    {
        var call = new ClientCall(request);
        if (_context.Calls.Add(call)) Machine.OnCalls();
        return call.Task;
    }

    public void Answer(NumberedRequest request, Reply reply) => Machine.OnOutputs([new ClientOutput(request.Xid, 1, reply)]);

    public void Advance(int ms)
    {
        for (var i = 0; i < ms; i++) _time.Advance(TimeSpan.FromMilliseconds(1));
    }
}

/// <summary>Records what is sent, and refuses requests for <c>/unencodable</c>.</summary>
internal sealed class FakeConnection : IServerConnection
{
    public List<NumberedRequest> Sent { get; } = [];

    public int? RequestLimit { get; init; }

    public bool IsDetached { get; private set; }

    public bool IsFull(long bytesInFlight) => false;

    public ErrorReply? TryAdd(NumberedRequest request, out long bytes)
    {
        var path = RequestValidation.PathOf(request.Operation);
        bytes = path?.Length ?? 0;
        if (path == "/unencodable") return new ErrorReply(ZabError.MarshallingError);
        Sent.Add(request);
        return null;
    }

    public void Flush()
    {
    }

    public void Detach() => IsDetached = true;

    public void Discard() => IsDetached = true;
}
