using System.Collections.Immutable;
using System.Net.Sockets;
using System.Security.Authentication;
using Akka.Actor;
using Akka.Remote;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Health;
using Akka.Zab.Metrics;
using Akka.Zab.Protocol;

namespace Akka.Zab.Hosting;

/// <summary>Asks the other servers for their states, and records why they do not answer. Thread-safe.</summary>
internal sealed class ServerProbes(ExtendedActorSystem system, PeerDirectory directory, PauseMonitor pauses)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    // A probe can be lost while a connection is established, so a late one is repeated.
    private static readonly TimeSpan Repeat = TimeSpan.FromMilliseconds(900), Fresh = TimeSpan.FromMilliseconds(100);

    private readonly Lock _lock = new();
    private readonly Dictionary<int, ContactRecord> _records = [];
    private readonly Dictionary<int, (Task Answer, TimeSpan At)> _probes = [];

    public Props ListenerProps => Props.Create(() => new Listener(this));

    /// <summary>Probes the members, and returns the states of those that answer in time.</summary>
    public async Task<ServerState[]> AskAsync(PeerStatus peer)
    {
        List<Task> answers = [];
        lock (_lock)
        {
            var now = pauses.Awake;
            var leader = peer.Serving && RecordOf(peer.Leader).At(now) == Contact.Answers
                ? RecordOf(peer.Leader).State
                : null;
            foreach (var (address, server) in directory.Servers)
            {
                // Each refused connection is logged, and the leader's are enough.
                if (!peer.Ensemble.Has(server) || leader?.ContactWith(server) == Contact.Refused)
                    RecordOf(server).OnSkipped();
                else
                    answers.Add(Probe(server, address, now));
            }
        }
        await Task.WhenAll(answers).WaitAsync(ContactRecord.Late * 1.1)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock)
        {
            return [.. _records.Values.Where(record => record.At(pauses.Awake) == Contact.Answers)
                .Select(static record => record.State).OfType<ServerState>()];
        }
    }

    public ImmutableDictionary<int, Contact> Contacts()
    {
        lock (_lock)
        {
            return _records.Select(record => KeyValuePair.Create(record.Key, record.Value.At(pauses.Awake)))
                .Where(static contact => contact.Value != Contact.None).ToImmutableDictionary();
        }
    }

    private Task Probe(int server, Address address, TimeSpan now)
    {
        if (_probes.TryGetValue(server, out var last) && now - last.At < (last.Answer.IsCompleted ? Fresh : Repeat))
            return last.Answer;
        RecordOf(server).OnProbed(now);
        // With inline dispatch, sending could run other actors while the lock is held.
        return (_probes[server] = (Task.Run(() => ProbeAsync(server, address)), now)).Answer;
    }

    private async Task ProbeAsync(int server, Address address)
    {
        if (await HealthProbeActor.AskAsync(system, address, 0, Timeout).ConfigureAwait(false) is not { } report)
            return;
        var state = Array.Find(ServerStateText.Parse(report.State), state => state.Id == server);
        lock (_lock) RecordOf(server).OnAnswered(state);
    }

    private void Record(Address address, Action<ContactRecord, TimeSpan> change)
    {
        // A transport's addresses have another protocol than the actor system's.
        if (directory.ServerAt(address.WithProtocol(system.Provider.DefaultAddress.Protocol)) is not { } server) return;
        lock (_lock) change(RecordOf(server), pauses.Awake);
    }

    private ContactRecord RecordOf(int server) =>
        _records.TryGetValue(server, out var record) ? record : _records[server] = new ContactRecord();

    private static Contact CauseOf(Exception failure) => failure switch
    {
        AuthenticationException => Contact.TlsFails,
        SocketException { SocketErrorCode: SocketError.ConnectionRefused } => Contact.Refused,
        SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.NoData or SocketError.TryAgain } =>
            Contact.UnknownHost,
        _ => Contact.Silent,
    };

    private sealed class Listener : ReceiveActor
    {
        public Listener(ServerProbes probes)
        {
            Receive<AssociatedEvent>(
                opened => probes.Record(opened.RemoteAddress, static (record, now) => record.OnConnected(now)));
            Receive<ConnectFailed>(
                failed => probes.Record(failed.Remote, (record, now) => record.OnFailed(CauseOf(failed.Cause), now)));
            Receive<SecretMismatch>(
                one => probes.Record(one.Server, static (record, now) => record.OnFailed(Contact.SecretDiffers, now)));
            foreach (var type in (Type[])[typeof(AssociatedEvent), typeof(ConnectFailed), typeof(SecretMismatch)])
                Context.System.EventStream.Subscribe(Self, type);
        }
    }
}
