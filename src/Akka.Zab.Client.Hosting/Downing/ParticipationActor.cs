using System.Buffers.Binary;
using System.Text;
using Akka.Actor;
using Akka.Cluster;
using Akka.Zab.Client;

namespace Akka.Zab.Hosting;

/// <summary>
/// Receives the announcements for <see cref="Participation"/>, and repeats this node's to each member until that has
/// acknowledged it. They do not go through the ensemble, because it may refuse the node.
/// </summary>
internal sealed class ParticipationActor : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(Context.System);
    private readonly HashSet<UniqueAddress> _informed = [];
    private readonly Func<string?>? _ownFolder;
    private string? _announced;

    /// <param name="ownFolder">Returns this node's folder, once it is known. Null on a server, which has none.</param>
    public ParticipationActor(Func<string?>? ownFolder)
    {
        _ownFolder = ownFolder;
        Receive<Tick>(_ => Announce());
        Receive<byte[]>(bytes => OnNotice(Notice.Parse(bytes)));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <inheritdoc cref="ParticipationActor(Func{string})"/>
    public static void Start(ExtendedActorSystem system, Func<string?>? ownFolder = null) =>
        system.SystemActorOf(Props.Create(() => new ParticipationActor(ownFolder)), ClusterNames.Participation);

    protected override void PreStart()
    {
        if (_ownFolder is not null) Timers.StartPeriodicTimer(nameof(Tick), new Tick(), TimeSpan.Zero, Interval);
    }

    private void Announce()
    {
        if (_cluster.IsTerminated || _ownFolder!() is not { } folder) return;
        if (folder != _announced)
        {
            _announced = folder;
            _informed.Clear();
            Participation.Of(_cluster).SetFolder(_cluster.SelfUniqueAddress, folder);
        }
        var state = _cluster.State;
        _informed.IntersectWith(state.Members.Select(static member => member.UniqueAddress));
        _informed.Add(_cluster.SelfUniqueAddress);
        foreach (var member in state.Members.Where(member => !_informed.Contains(member.UniqueAddress)))
        {
            if (!member.IsActive() || !member.HasRole(ClusterNames.EvictingRole) || state.Unreachable.Contains(member))
                continue;
            Context.ActorSelection($"{member.Address}/system/{ClusterNames.Participation}")
                .Tell(new Notice(IsAcknowledgement: false, _cluster.SelfUniqueAddress.Uid, folder).ToBytes());
        }
    }

    private void OnNotice(Notice? notice)
    {
        if (notice is null) return;
        var node = new UniqueAddress(Sender.Path.Address, notice.Uid);
        if (!_cluster.State.Members.Any(member => member.UniqueAddress.Equals(node))) return;
        if (notice.IsAcknowledgement)
        {
            if (notice.Folder == _announced) _informed.Add(node);
            return;
        }
        Participation.Of(_cluster).SetFolder(node, notice.Folder);
        Sender.Tell(new Notice(IsAcknowledgement: true, _cluster.SelfUniqueAddress.Uid, notice.Folder).ToBytes());
    }

    private sealed record Tick : INoSerializationVerificationNeeded, Event.IDeadLetterSuppression;

    /// <summary>An announcement or its echo: a byte for the kind, the sender's uid, and the folder as UTF-8.</summary>
    private sealed record Notice(bool IsAcknowledgement, int Uid, string Folder)
    {
        private const int HeaderLength = 1 + sizeof(int);
        private const int MaxLength = 4096;

        /// <summary>Returns null for malformed bytes.</summary>
        public static Notice? Parse(byte[] bytes)
        {
            if (bytes is not ([0 or 1, ..] and { Length: >= HeaderLength and <= MaxLength })) return null;
            var uid = BinaryPrimitives.ReadInt32LittleEndian(bytes.AsSpan(1));
            return new Notice(bytes[0] == 1, uid, Encoding.UTF8.GetString(bytes.AsSpan(HeaderLength)));
        }

        public byte[] ToBytes()
        {
            byte[] bytes = [IsAcknowledgement ? (byte)1 : (byte)0, 0, 0, 0, 0, .. Encoding.UTF8.GetBytes(Folder)];
            BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(1), Uid);
            return bytes;
        }
    }
}
