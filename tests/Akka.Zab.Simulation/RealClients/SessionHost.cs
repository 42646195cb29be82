using System.Net;
using Akka.Zab.Client;
using Akka.Zab.Client.Diagnostics;
using Akka.Zab.Simulation.Checking;
using Akka.Zab.Simulation.Clients;
using Akka.Zab.Simulation.Worlds;

namespace Akka.Zab.Simulation.RealClients;

/// <summary>
/// Hosts the real <see cref="SessionMachine"/> and <see cref="SessionLease"/> of one session on simulated connections,
/// and checks SessionLease: the lease is never certain once the session's expiry is committed.
/// </summary>
internal sealed class SessionHost : ISessionEnvironment, ILinkClient
{
    private readonly World world;
    private readonly ClientProcess process;
    private readonly ClientContext context;
    private readonly SessionMachine machine;
    private readonly ITimer timer;
    private (ClientLink Link, Connect Request)? attempt;
    private int? lastConnection;
    private long askedAt;
    private int nextServer;
    private bool hasExpired;

    public SessionHost(World world, int id, ClientProcess process, ZabClientOptions options)
    {
        (this.world, Id, this.process) = (world, id, process);
        context = new ClientContext(
            options with { Time = process, Random = world.Chance }, new ClientTelemetry("simulation", ""));
        Outcomes = new WriteOutcomes(world, context);
        machine = new SessionMachine(this, context);
        timer = ClientThreads.CreateTimer(process, machine.OnTimer);
        nextServer = world.Chance.Next(world.Servers.Length);
        world.Commits.OnExpired += OnExpired;
        machine.Start();
    }

    public int Id { get; }

    public WriteOutcomes Outcomes { get; }

    /// <summary>The session's id; 0 until it is granted.</summary>
    public long Session { get; private set; }

    /// <summary>The connection that has the session; null while there is none.</summary>
    public ClientLink? Link { get; private set; }

    /// <summary>That connection and the pending attempt, as far as they exist.</summary>
    public IEnumerable<ClientLink> Links => new[] { Link, attempt?.Link }.OfType<ClientLink>();

    /// <summary>True once the client knows that its session is over.</summary>
    public bool IsOver { get; private set; }

    /// <summary>True from <see cref="HoldLease"/> until the lease lapses.</summary>
    public bool IsHolding { get; private set; }

    ServerRotation? ISessionEnvironment.Servers => null;

    int ISessionEnvironment.ServerCount => world.Servers.Length;

    DnsEndPoint? ISessionEnvironment.LastServer => null;

    private SessionLease Lease => context.Session.Lease;

    /// <summary>Makes calls without waiting between them, as <see cref="ZabClient"/> does.</summary>
    public void Call(params ReadOnlySpan<ClientCall> calls)
    {
        foreach (var call in calls)
            context.Calls.Add(call);
        machine.OnCalls();
    }

    /// <summary>Keeps the lease renewed until it lapses, as the holder of a lock does.</summary>
    public void HoldLease()
    {
        if (IsHolding || !Lease.IsCertain)
            return;
        IsHolding = true;
        Lease.Hold(
            () => IsHolding = false,
            done => process.After(0, () => Call(new InlineCall(new Sync("/"), _ => done()))));
    }

    /// <summary>Ends the client's side of the session, which also removes it from the process-wide metrics.</summary>
    public void Abandon() => machine.Abandon("The run has ended.");

    public void WasHeard(int server) => world.ClientEvents.Add(new Heard(world.Now, Id, Session, server));

    public void Connected(ClientLink from, Connected connected)
    {
        // The session's timeout has restarted, even if a paused client never uses this connection.
        var (session, server, timeoutMs) = (connected.SessionId, from.Server.Id, connected.TimeoutMs);
        world.ClientEvents.Add(
            Session == 0
                ? new SessionOpened(world.Now, Id, session, server, timeoutMs)
                : new SessionReattached(world.Now, Id, session, server, timeoutMs));
        process.WhenAwake(() => Attach(from, connected));
    }

    public void Delivered(ClientLink from, ClientOutput[] outputs) => process.WhenAwake(() =>
    {
        if (from != Link)
            return;
        machine.OnOutputs(outputs);
        CheckLease();
    });

    public void Disconnected(ClientLink from, DisconnectReason reason) => process.WhenAwake(() =>
    {
        if (from == Link)
        {
            machine.OnDisconnected(reason, $"{reason}");
        }
        else if (from == attempt?.Link)
        {
            StopAsking();
            machine.OnRefused(reason, $"{reason}");
        }
    });

    public void Lost(ClientLink from) => Disconnected(from, DisconnectReason.NotServing);

    public void Ask(Connect connect)
    {
        StopAsking();
        var server = world.Servers[nextServer++ % world.Servers.Length];
        var link = new ClientLink(world, this, server);
        (attempt, askedAt) = ((link, connect), world.Now);
        if (server.AcceptsClients)
            link.Open(connect);
        else
            world.After(world.Chance.Next(100, 1_000), () => Lost(link));
    }

    public void StopAsking()
    {
        attempt?.Link.Abandon();
        attempt = null;
    }

    void ISessionEnvironment.WakeAfter(TimeSpan delay) => timer.Change(delay, Timeout.InfiniteTimeSpan);

    void ISessionEnvironment.Log(bool isWarning, string text) => world.Trace.Add(TraceKind.Client, Id, 0, text);

    void ISessionEnvironment.Stop()
    {
        IsOver = true;
        timer.Dispose();
        world.Commits.OnExpired -= OnExpired;
    }

    private void Attach(ClientLink link, Connected connected)
    {
        if (attempt is not var (asked, request) || asked != link)
            return;
        (attempt, Link, Session) = (null, link, connected.SessionId);
        if (connected.ReadOnly)
            world.Coverage.Hit(Runs.CombinationGoals.RealClientReadOnly);
        // Only a global session is fenced by the leader.
        if (lastConnection is { } previous && !world.Options.HasLocalSessions && !connected.ReadOnly)
            world.Safety.Writes.Supersede(Session, previous);
        lastConnection = link.Number;
        world.Trace.Add(TraceKind.Client, Id, link.Server.Id, $"has session {Session:x}");
        Outcomes.Attached(connected, link.Server.Taps.SnapshotZxid);
        machine.OnGranted(
            new SessionGrant(Session, connected.Secret, connected.TimeoutMs, connected.ReadOnly, request.LastZxidSeen)
            {
                AskedAt = askedAt,
                Tracking = connected.Tracking,
            },
            new Connection(this, link));
    }

    private void OnExpired(long session)
    {
        hasExpired |= session == Session;
        if (session == Session)
            world.Coverage.Hit(RealClientGoals.Expires);
        CheckLease();
    }

    private void CheckLease()
    {
        if (hasExpired && Lease.IsCertain)
            world.Fail($"SessionLease does not hold: session {Session:x} has expired, but client {Id} is certain");
    }

    private sealed class Connection(SessionHost host, ClientLink link) : IServerConnection
    {
        private readonly List<NumberedRequest> unsent = [];

        public int? RequestLimit => int.MaxValue;

        public bool IsFull(long bytesInFlight) => false;

        public ErrorReply? TryAdd(NumberedRequest request, out long bytes)
        {
            unsent.Add(request);
            host.Outcomes.Sent(request);
            bytes = 0;
            return null;
        }

        public void Flush()
        {
            if (unsent.Count == 0)
                return;
            foreach (var request in unsent)
                host.world.Trace.Add(TraceKind.Client, host.Id, link.Server.Id, request.Operation);
            link.Send([.. unsent]);
            unsent.Clear();
        }

        public void Detach()
        {
            link.Abandon();
            if (host.Link != link)
                return;
            host.Link = null;
            host.Outcomes.Detached();
        }

        public void Discard() => Detach();
    }
}
