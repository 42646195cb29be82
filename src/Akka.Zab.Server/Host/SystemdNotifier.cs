using System.Net.Sockets;
using System.Text;

namespace Akka.Zab.Server.Host;

/// <summary>
/// Tells systemd how far the server is: a line for each fact, to the socket that NOTIFY_SOCKET names. Without one nobody is told.
/// </summary>
internal sealed class SystemdNotifier(string? socket)
{
    /// <summary>The one that started this process.</summary>
    public static SystemdNotifier Own { get; } = new(Environment.GetEnvironmentVariable("NOTIFY_SOCKET"));

    /// <summary>The server waits for a leader.</summary>
    public void Waits() => Tell("STATUS=Waiting for a leader");

    /// <summary>It serves clients.</summary>
    public void Serves() => Tell("READY=1\nSTATUS=Serves");

    /// <summary>It was asked to stop.</summary>
    public void Stops() => Tell("STOPPING=1\nSTATUS=Stops");

    void Tell(string facts)
    {
        // The other kinds of sockets are for virtual machines.
        if (socket is not ['/' or '@', ..]) return;
        try
        {
            using var sender = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
            // A name without a file begins with a zero, which a variable cannot have.
            sender.SendTo(Encoding.UTF8.GetBytes(facts), new UnixDomainSocketEndPoint(socket[0] == '@' ? $"\0{socket[1..]}" : socket));
        }
        catch (SocketException e)
        {
            Console.WriteLine($"systemd could not be notified of \"{facts.ReplaceLineEndings(", ")}\": {e.Message}");
        }
    }
}
