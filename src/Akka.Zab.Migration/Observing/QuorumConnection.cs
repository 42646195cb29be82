using System.Buffers.Binary;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Akka.Zab.Client.Remoting;

namespace Akka.Zab.Migration;

/// <summary>The packets of ZooKeeper's learner protocol that an observer sends or receives.</summary>
internal enum PacketType
{
    Proposal = 2,
    Ack = 3,
    Commit = 4,
    Ping = 5,
    Inform = 8,
    NewLeader = 10,
    UpToDate = 12,
    Diff = 13,
    Trunc = 14,
    Snap = 15,
    ObserverInfo = 16,
    LeaderInfo = 17,
    AckEpoch = 18,
    InformAndActivate = 19,
}

internal sealed record QuorumPacket(PacketType Type, long Zxid, byte[] Data);

/// <summary>A blocking connection to ZooKeeper's quorum port.</summary>
internal sealed class QuorumConnection : IJuteInput, IDisposable
{
    /// <summary>The longest value or transaction. ZooKeeper's default limit is 1 MB.</summary>
    private const int MaxLength = 512 << 20;

    private const long SaslMagic = 0x5F2435013501EDCC;
    private const int BufferBytes = 64 * 1024;

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);

    private readonly Stream stream;
    private readonly BufferedStream input;
    private readonly CancellationTokenRegistration abort;
    private readonly byte[] buffer = new byte[BufferBytes];

    private QuorumConnection(Stream stream, CancellationToken cancellationToken) =>
        (this.stream, input, abort) = (stream, new BufferedStream(stream, BufferBytes), cancellationToken.Register(stream.Dispose));

    /// <summary>Connects. The token also aborts later reads and writes.</summary>
    public static QuorumConnection Open(DnsEndPoint server, ObserverSettings settings, CancellationToken cancellationToken)
    {
        var timeout = (int)Math.Min(settings.Timeout.TotalMilliseconds, int.MaxValue);
        var socket = ConnectAsync(server, ConnectTimeout, cancellationToken).GetAwaiter().GetResult();
        Stream stream = new NetworkStream(socket, ownsSocket: true) { ReadTimeout = timeout, WriteTimeout = timeout };
        if (settings.Tls is null)
            return new QuorumConnection(stream, cancellationToken);
        var secure = new SslStream(stream);
        try
        {
            secure.AuthenticateAsClient(settings.Tls(server.Host));
            return new QuorumConnection(secure, cancellationToken);
        }
        catch
        {
            secure.Dispose();
            throw;
        }
    }

    /// <exception cref="SocketException">The connection failed or timed out.</exception>
    public static async Task<Socket> ConnectAsync(DnsEndPoint server, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(RefusedConnections.Extend(timeout, OperatingSystem.IsWindows()));
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            RefusedConnections.ReportAtOnce(socket);
            await socket.ConnectAsync(server.Host, server.Port, limit.Token).ConfigureAwait(false);
            return socket;
        }
        catch (Exception e)
        {
            socket.Dispose();
            if (e is OperationCanceledException && !cancellationToken.IsCancellationRequested)
                throw new SocketException((int)SocketError.TimedOut);
            throw;
        }
    }

    public void Send(PacketType type, long zxid, ReadOnlySpan<byte> data)
    {
        var packet = new byte[20 + data.Length];
        BinaryPrimitives.WriteInt32BigEndian(packet, (int)type);
        BinaryPrimitives.WriteInt64BigEndian(packet.AsSpan(4), zxid);
        BinaryPrimitives.WriteInt32BigEndian(packet.AsSpan(12), data.Length);
        data.CopyTo(packet.AsSpan(16));
        // The last four bytes stay 0: an observer without clients forwards no identities.
        stream.Write(packet);
    }

    /// <exception cref="InvalidDataException">The peer speaks another protocol.</exception>
    public QuorumPacket Receive()
    {
        var type = (PacketType)ReadInt();
        if (!Enum.IsDefined(type))
            throw new InvalidDataException($"it sent the unknown packet type {(int)type}");
        var packet = new QuorumPacket(type, ReadLong(), ReadBytes().ToArray());
        for (var fields = 2L * ReadInt(); fields > 0; fields--)
            ReadBytes();
        return packet;
    }

    /// <summary>Reads the fuzzy snapshot that follows a SNAP packet.</summary>
    public StoredTree ReceiveSnapshot()
    {
        var tree = new TreeParser(this, ReadLength).Read();
        return ReadBytes().SequenceEqual("BenWasHere"u8) ? tree : throw new InvalidDataException("its snapshot lacks the signature");
    }

    /// <summary>
    /// True if the peer answers the start of a SASL exchange, which has no credentials. A leader without SASL reads the bytes as one
    /// packet of an unknown type, and closes the connection.
    /// </summary>
    public bool AnswersSasl()
    {
        var packet = new byte[20];
        BinaryPrimitives.WriteInt64BigEndian(packet, SaslMagic);
        stream.Write(packet);
        return ReadLong() == SaslMagic;
    }

    public int ReadInt() => BinaryPrimitives.ReadInt32BigEndian(Take(sizeof(int)));

    public long ReadLong() => BinaryPrimitives.ReadInt64BigEndian(Take(sizeof(long)));

    public ReadOnlySpan<byte> Take(int length)
    {
        var bytes = length <= buffer.Length ? buffer.AsSpan(0, length) : new byte[length];
        try
        {
            input.ReadExactly(bytes);
            return bytes;
        }
        catch (NotSupportedException e) when (!stream.CanRead)
        {
            // BufferedStream takes a stream that the cancellation has disposed for a write-only one.
            throw new IOException("The connection was closed.", e);
        }
    }

    public void Dispose()
    {
        abort.Dispose();
        stream.Dispose();
    }

    private ReadOnlySpan<byte> ReadBytes() => Take(Math.Max(0, ReadLength()));

    private int ReadLength() => ReadInt() is var length && length is >= -1 and <= MaxLength
        ? length
        : throw new InvalidDataException($"it sent a field of {length} bytes, and the limit is {MaxLength}");
}
