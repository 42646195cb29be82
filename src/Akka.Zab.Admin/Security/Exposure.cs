namespace Akka.Zab.Admin.Security;

/// <summary>From where and how the HTTP port can be reached. It decides whether a request needs a login.</summary>
internal enum Exposure
{
    /// <summary>Only this machine reaches the port, so most routes need no login.</summary>
    Loopback,

    /// <summary>Other machines reach the port over TLS, and must log in.</summary>
    Tls,

    /// <summary>Other machines reach the port without TLS. No login is accepted, because passwords would travel in clear text.</summary>
    PlainText,
}
