namespace Akka.Zab.Testing;

/// <summary>A server for the system tier, whose sessions expire in real time after at most 4 s.</summary>
public sealed class ShortSessionServer : OneServer
{
    public ShortSessionServer() => Settings = $"{ShortSessions}\nakka.zab.session-timeout.max = 4s";
}
