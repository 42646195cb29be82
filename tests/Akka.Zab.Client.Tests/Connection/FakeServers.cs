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

    public ClientSession Session => _context.Session;

    public List<Connect> Attempts { get; } = [];

    public List<string> Warnings { get; } = [];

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
        if (isWarning) Warnings.Add(text);
    }

    public void Stop() => IsStopped = true;

    /// <summary>Moves the clock at once, so that timers fire late, as after a pause of the process.</summary>
    public void Pause(int ms) => _time.Advance(TimeSpan.FromMilliseconds(ms));

    /// <summary>Lets time pass while the server answers every ping and sync at once.</summary>
    public void Serve(FakeConnection connection, int ms)
    {
        for (var i = 0; i <= ms; i++)
        {
            if (i > 0) Advance(1);
            while (connection.Answered < connection.Sent.Count) AnswerNext(connection);
        }
    }

    /// <summary>Answers the oldest request in flight.</summary>
    public void AnswerNext(FakeConnection connection)
    {
        var request = connection.Sent[connection.Answered++];
        Answer(request, request.Operation is Sync ? new SyncReply("/") : DoneReply.Instance);
    }

    /// <summary>Holds something as a lock does, and returns a task that completes at its loss.</summary>
    public Task Hold()
    {
        var lost = new TaskCompletionSource();
        Session.Lease.Hold(lost.SetResult, done => Send(InlineCall.LeaseSync(done)));
        return lost.Task;
    }

    public FakeConnection Accept(
        int? requestLimit = null, int timeoutMs = 9000, bool isZooKeeper = false, Tracking tracking = default)
    {
        var connection = new FakeConnection { RequestLimit = requestLimit };
        var grant = new SessionGrant(7, [1], timeoutMs, IsReadOnly: false, long.MaxValue, tracking);
        Machine.OnGranted(grant with { IsRenewedBySync = !isZooKeeper }, connection);
        return connection;
    }

    public void Disconnect() => Machine.OnDisconnected(DisconnectReason.NotServing, "it closed the connection");

    public Task<Reply> Call(Request request) => Send(new ClientCall(request));

    public Task<Reply> Send(ClientCall call)
    {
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

    /// <summary>How many requests <see cref="FakeServers.Serve"/> has answered.</summary>
    public int Answered { get; set; }

    public int? RequestLimit { get; init; }

    public bool IsDetached { get; private set; }

    public bool IsFull(long bytesInFlight) => false;

    public ErrorReply? TryAdd(NumberedRequest request, out long bytes)
    {
        var path = RequestValidation.PathOf(request.Operation);
        bytes = (path?.Length ?? 0) + ((request.Operation as SetData)?.Data?.Length ?? 0);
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
