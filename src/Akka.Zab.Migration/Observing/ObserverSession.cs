using System.Buffers.Binary;
using System.Text;
using Akka.Zab.Tree;

namespace Akka.Zab.Migration;

/// <summary>
/// The learner protocol on one connection. It sends only the handshake and answers to pings, so it changes nothing in ZooKeeper.
/// </summary>
/// <param name="known">The last transaction that was published before, or <see cref="NoHistory"/>.</param>
/// <param name="publish">Receives what is committed.</param>
internal sealed class ObserverSession(QuorumConnection connection, long known, Action<ObserverEvent> publish)
{
    /// <summary>The zxid that makes a leader send a snapshot.</summary>
    public const long NoHistory = -1;

    private const int ProtocolVersion = 0x10000;

    private readonly Dictionary<long, byte[]> proposals = [];

    // Until UPTODATE the leader may lack a quorum, and its history may still be discarded.
    private readonly List<ObserverEvent> unconfirmed = [];
    private long received = known;
    private long epochStart;
    private bool isUpToDate;
    private StoredTree? fuzzy;
    private LogRecord? last;

    // The first ping after UPTODATE names a zxid that is later than every part of the snapshot.
    private long? fuzzyUntil;

    /// <summary>The zxid from which the next session continues.</summary>
    public long ResumeFrom { get; private set; } = known;

    /// <summary>The leader's last zxid, as far as it is known.</summary>
    public long LeaderZxid { get; private set; }

    /// <summary>The text of ZooKeeper's configuration; empty for ZooKeeper 3.4.</summary>
    public string Configuration { get; private set; } = "";

    public bool IsSynchronised { get; private set; }

    /// <summary>Introduces the observer. It claims no epoch, because any learner's would raise that of a new leader.</summary>
    /// <returns>The first zxid of the leader's epoch.</returns>
    public static long Introduce(QuorumConnection connection, long id)
    {
        var info = new byte[20];
        BinaryPrimitives.WriteInt64BigEndian(info, id);
        BinaryPrimitives.WriteInt32BigEndian(info.AsSpan(sizeof(long)), ProtocolVersion);
        connection.Send(PacketType.ObserverInfo, 0, info);
        return connection.Receive() is { Type: PacketType.LeaderInfo } leader
            ? leader.Zxid
            : throw new InvalidDataException("it did not answer as a leader");
    }

    /// <summary>Asks the leader for what follows the known history.</summary>
    public void Join(long id)
    {
        epochStart = Introduce(connection, id);
        connection.Send(PacketType.AckEpoch, received, [0xFF, 0xFF, 0xFF, 0xFF]);
    }

    /// <summary>Waits for the next packet, and handles it.</summary>
    /// <exception cref="InvalidDataException">The session cannot continue.</exception>
    public void Step()
    {
        var (type, zxid, data) = connection.Receive();
        switch (type)
        {
            case PacketType.Snap when !isUpToDate:
                (fuzzy, received) = (connection.ReceiveSnapshot(), zxid);
                break;
            case PacketType.Diff when received != NoHistory:
                break;
            case PacketType.Proposal:
                proposals[zxid] = data;
                break;
            case PacketType.Commit when proposals.Remove(zxid, out var proposal):
                OnCommitted(proposal);
                break;
            case PacketType.Inform:
                OnCommitted(data);
                break;
            case PacketType.InformAndActivate when data.Length > sizeof(long):
                OnCommitted(data.AsSpan(sizeof(long)));
                break;
            case PacketType.NewLeader:
                Configuration = Encoding.UTF8.GetString(data);
                connection.Send(PacketType.Ack, zxid, []);
                break;
            case PacketType.UpToDate when received != NoHistory:
                isUpToDate = true;
                connection.Send(PacketType.Ack, epochStart, []);
                break;
            case PacketType.Ping:
                LeaderZxid = Math.Max(LeaderZxid, zxid);
                fuzzyUntil ??= isUpToDate ? zxid : null;
                connection.Send(PacketType.Ping, zxid, []);
                break;
            default:
                throw NeedsSnapshot($"it sent {type} at zxid {Zxid.Text(zxid)}");
        }

        if (isUpToDate && (fuzzy is null || (fuzzyUntil is { } end && (received >= end || Zxid.Counter(end) == 0))))
            Publish();
    }

    private void OnCommitted(ReadOnlySpan<byte> payload)
    {
        var record = LogRecordParser.Parse(payload);
        // A transaction may come twice where the catch-up meets the broadcast.
        if (record.Zxid <= received)
            return;
        if (!Zxid.Follows(record.Zxid, received))
            throw NeedsSnapshot($"it sent zxid {Zxid.Text(record.Zxid)} after {Zxid.Text(received)}");
        (received, last, LeaderZxid) = (record.Zxid, record, Math.Max(LeaderZxid, record.Zxid));
        Configuration = ZooKeeperEnsemble.SetBy(record) ?? Configuration;
        if (fuzzy is null)
            unconfirmed.Add(new ObserverEvent.Committed(record, payload.Length));
        else
            FuzzyReplay.Apply(fuzzy, record);
    }

    private void Publish()
    {
        if (fuzzy is not null)
            publish(new ObserverEvent.Snapshot(fuzzy, received, last, Zxid.Epoch(epochStart)));
        unconfirmed.ForEach(publish);
        unconfirmed.Clear();
        if (!IsSynchronised)
            publish(new ObserverEvent.Synchronised(Zxid.Epoch(epochStart)));
        (fuzzy, ResumeFrom, IsSynchronised) = (null, received, true);
    }

    private InvalidDataException NeedsSnapshot(string problem)
    {
        ResumeFrom = NoHistory;
        return new InvalidDataException($"{problem}, so a new snapshot is needed");
    }
}
