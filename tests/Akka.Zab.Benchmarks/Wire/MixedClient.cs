using System.Net;

namespace Akka.Zab.Benchmarks.Wire;

/// <summary>What one connection saw during a load.</summary>
/// <param name="Disconnected">Whether the connection ended.</param>
/// <param name="Errors">The kind of each failed request or wrong reply.</param>
internal sealed record ClientOutcome(bool Disconnected, IReadOnlyList<string> Errors);

/// <summary>
/// A client of one server that pipelines reads, watches, writes and refused creates, and checks every reply. Only this client
/// writes its znode, so the versions reveal a write that was lost, repeated or reordered.
/// </summary>
/// <param name="port">The server's client port.</param>
/// <param name="own">The znode that it reads and writes.</param>
/// <param name="watched">Another client's znode, which it watches.</param>
/// <param name="refusedPercent">The share of requests that create an existing znode.</param>
/// <param name="seed">Determines the sequence of requests.</param>
internal sealed class MixedClient(int port, string own, string watched, double refusedPercent, int seed) : IDisposable
{
    private const int Window = 16;
    private const int EventXid = -1;
    private const int ReadPercent = 40, WatchPercent = 20;

    private static readonly byte[] Value = new byte[128];

    private readonly Random random = new(seed);
    private readonly Queue<(int Xid, Kind Kind)> inFlight = [];
    private RawSession? session;
    private int version;

    /// <summary>The version at which the watch was set; null if it has fired.</summary>
    private int? watchedVersion;

    private enum Kind { Read, Watch, Write, Refused }

    /// <summary>Opens a new session and creates the znodes, unless the client is still connected.</summary>
    public async Task ConnectAsync()
    {
        if (session is not null)
            return;
        session = await RawSession.OpenAsync(new IPEndPoint(IPAddress.Loopback, port));
        foreach (var path in (string[])[own, watched])
        {
            if (await session.CreateAsync(path) is not Replies.NodeExists and var error)
                Replies.Check(error);
        }

        await SendAsync(session, Kind.Write);
        var written = await session.ReplyAsync();
        Replies.Check(written.Error);
        (version, watchedVersion) = (Replies.Version(written), null);
        inFlight.Clear();
    }

    /// <summary>Sends requests until the connection ends, or until a write that was sent after the signal is answered.</summary>
    public async Task<ClientOutcome> RunAsync(Task signal)
    {
        var connection = session ?? throw new InvalidOperationException("The client is not connected.");
        List<string> errors = [];
        try
        {
            for (var isLast = false; !isLast || inFlight.Count > 0;)
            {
                while (!isLast && inFlight.Count < Window)
                {
                    isLast = signal.IsCompleted;
                    await SendAsync(connection, isLast ? Kind.Write : NextKind());
                }

                var reply = await connection.NextAsync() ?? throw new EndOfStreamException();
                if (reply.Xid == EventXid)
                    watchedVersion = null;
                else if (Verify(reply) is { } error)
                    errors.Add(error);
            }

            return new(false, errors);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            errors.AddRange(Enumerable.Repeat(e is IOException ? "connection loss" : "timeout", inFlight.Count));
            Dispose();
            return new(true, errors);
        }
    }

    public void Dispose()
    {
        session?.Dispose();
        session = null;
    }

    private Kind NextKind() => random.NextDouble() * 100 < refusedPercent ? Kind.Refused : random.Next(100) switch
    {
        < ReadPercent => Kind.Read,
        < ReadPercent + WatchPercent => Kind.Watch,
        _ => Kind.Write,
    };

    private async Task SendAsync(RawSession connection, Kind kind)
    {
        var xid = await (kind switch
        {
            Kind.Read => connection.SendAsync(RequestType.GetData, frame => frame.String(own).Bool(false)),
            Kind.Watch => connection.SendAsync(RequestType.GetData, frame => frame.String(watched).Bool(true)),
            Kind.Write => connection.SendAsync(RequestType.SetData, frame => frame.String(own).Buffer(Value).Int(-1)),
            _ => connection.SendAsync(RequestType.Create, frame => frame.String(own).Buffer([]).OpenAcl().Int(0)),
        });
        inFlight.Enqueue((xid, kind));
    }

    /// <summary>Returns the kind of error; null if the reply is the expected one.</summary>
    private string? Verify(RawReply reply)
    {
        var (xid, kind) = inFlight.Dequeue();
        if (reply.Xid != xid)
            return "reply out of order";
        if (reply.Error != (kind == Kind.Refused ? Replies.NodeExists : 0))
            return $"result {reply.Error} of a {kind.ToString().ToLowerInvariant()} request";
        if (kind == Kind.Refused)
            return null;
        var seen = Replies.Version(reply);
        if (kind == Kind.Watch)
        {
            var isMissed = watchedVersion is { } before && seen != before;
            watchedVersion = seen;
            return isMissed ? "missed watch event" : null;
        }

        var expected = kind == Kind.Write ? version + 1 : version;
        version = seen;
        return seen == expected ? null : "wrong version";
    }
}
