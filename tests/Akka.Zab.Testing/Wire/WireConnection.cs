using System.Buffers.Binary;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Akka.Zab.Testing;

/// <summary>
/// A pipelining session for load generators: appended requests leave in one write, replies are read in bulk, and nothing
/// is allocated per request. One thread may append and flush while another receives.
/// </summary>
public sealed class WireConnection : IDisposable
{
    private readonly Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
    private readonly long[] sentAt;
    private byte[] output = new byte[1 << 16];
    private byte[] input = new byte[1 << 18];
    private int outputLength;
    private int inputLength;
    private int issued;
    private int answered;

    private WireConnection(int window) => sentAt = new long[window];

    /// <summary>Requests that have no reply yet, appended ones included.</summary>
    public int InFlight => Volatile.Read(ref issued) - Volatile.Read(ref answered);

    public int Window => sentAt.Length;

    /// <summary>Opens a session with a server on loopback.</summary>
    /// <param name="port">The client port.</param>
    /// <param name="window">How many requests may be in flight.</param>
    /// <param name="timeout">The session timeout; 30 seconds by default.</param>
    /// <exception cref="SocketException">The server is unreachable.</exception>
    /// <exception cref="InvalidDataException">The server does not accept sessions now.</exception>
    public static WireConnection Open(int port, int window, TimeSpan? timeout = null)
    {
        var connection = new WireConnection(window);
        try
        {
            connection.socket.Connect(IPAddress.Loopback, port);
            using var frames = new FrameStream(new NetworkStream(connection.socket, ownsSocket: false));
            frames.SendFramed(Frame.Connect(timeout: (int)(timeout ?? TimeSpan.FromSeconds(30)).TotalMilliseconds));
            var reply = frames.Receive() ?? throw Closed();
            if (BinaryPrimitives.ReadInt32BigEndian(reply.AsSpan(4)) <= 0)
                throw new InvalidDataException("The session was refused.");
            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    /// <summary>A request to read a znode, to be appended any number of times.</summary>
    public static byte[] Get(string path) => Frame.Request(0, RequestType.GetData).String(path).Bool(false).WithLength();

    /// <summary>A request to set a znode's data, whatever its version.</summary>
    public static byte[] Set(string path, byte[] data) =>
        Frame.Request(0, RequestType.SetData).String(path).Buffer(data).Int(-1).WithLength();

    /// <summary>A request to create a znode with an open ACL.</summary>
    public static byte[] Create(string path, byte[] data) =>
        Frame.Request(0, RequestType.Create).String(path).Buffer(data).OpenAcl().Int(0).WithLength();

    /// <summary>A request for the names of a znode's children.</summary>
    public static byte[] Children(string path) => Frame.Request(0, RequestType.GetChildren).String(path).Bool(false).WithLength();

    /// <summary>A request for a persistent watch on a path, which need not exist.</summary>
    public static byte[] AddWatch(string path) => Frame.Request(0, RequestType.AddWatch).String(path).Int(0).WithLength();

    /// <summary>Buffers a request until the next flush, and gives it the next xid.</summary>
    public void Append(byte[] request)
    {
        if (outputLength + request.Length > output.Length)
            Array.Resize(ref output, Math.Max(output.Length * 2, outputLength + request.Length));
        request.CopyTo(output, outputLength);
        BinaryPrimitives.WriteInt32BigEndian(output.AsSpan(outputLength + 4), issued + 1);
        outputLength += request.Length;
        sentAt[issued % sentAt.Length] = Stopwatch.GetTimestamp();
        Volatile.Write(ref issued, issued + 1);
    }

    /// <summary>Appends a request; when the window is full, flushes and waits for replies first.</summary>
    public void Pipeline(byte[] request)
    {
        while (InFlight == Window)
        {
            Flush();
            if (Receive(null) == 0)
                throw Closed();
        }

        Append(request);
    }

    /// <summary>Sends what was appended and waits for every reply.</summary>
    public void Finish()
    {
        Flush();
        while (InFlight > 0)
        {
            if (Receive(null) == 0)
                throw Closed();
        }
    }

    /// <summary>Sends everything that was appended.</summary>
    public void Flush()
    {
        for (var sent = 0; sent < outputLength;)
            sent += socket.Send(output, sent, outputLength - sent, SocketFlags.None);
        outputLength = 0;
    }

    /// <summary>
    /// Waits for at least one reply and consumes all that have arrived. Watch events and pings are skipped.
    /// </summary>
    /// <param name="latencies">Records the time from each append to its reply; may be null.</param>
    /// <returns>The number of replies; 0 if the connection was closed.</returns>
    /// <exception cref="InvalidDataException">A reply is out of order or reports an error.</exception>
    public int Receive(Histogram? latencies)
    {
        var replies = 0;
        while (replies == 0)
        {
            var count = socket.Receive(input, inputLength, input.Length - inputLength, SocketFlags.None);
            if (count == 0)
                return 0;
            inputLength += count;
            replies = Take(latencies);
        }

        return replies;
    }

    public void Dispose() => socket.Dispose();

    /// <summary>Resets the connection, as a crashed client does. This leaves no socket in TIME_WAIT.</summary>
    public void Abort()
    {
        socket.LingerState = new LingerOption(true, 0);
        socket.Dispose();
    }

    private int Take(Histogram? latencies)
    {
        var now = Stopwatch.GetTimestamp();
        var replies = 0;
        var at = 0;
        while (inputLength - at >= 4)
        {
            var length = BinaryPrimitives.ReadInt32BigEndian(input.AsSpan(at));
            if (4 + length > input.Length)
                Array.Resize(ref input, 2 * (4 + length));
            if (inputLength - at - 4 < length)
                break;
            var reply = input.AsSpan(at + 4, length);
            at += 4 + length;
            var xid = BinaryPrimitives.ReadInt32BigEndian(reply);
            if (xid < 0)
                continue;
            if (xid != answered + 1)
                throw new InvalidDataException($"A reply has xid {xid}, not {answered + 1}.");
            var error = BinaryPrimitives.ReadInt32BigEndian(reply[12..]);
            if (error != 0)
                throw new InvalidDataException($"A request failed with {error}.");
            latencies?.Add(now - sentAt[answered % sentAt.Length]);
            Volatile.Write(ref answered, answered + 1);
            replies++;
        }

        inputLength -= at;
        Array.Copy(input, at, input, 0, inputLength);
        return replies;
    }

    private static InvalidDataException Closed() => new("The server closed the connection.");
}
