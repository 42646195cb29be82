namespace Akka.Zab.Admin.Security;

/// <summary>From where and how the HTTP port can be reached. It decides whether a request needs a login.</summary>
internal enum Exposure
{
    /// <summary>Only this machine reaches the port, so most routes need no login.</summary>
    Loopback,

    /// <summary>The port has TLS, and every caller must log in.</summary>
    Tls,

    /// <summary>The port needs TLS, but has none. No login is accepted, because passwords would travel in clear text.</summary>
    PlainText,
}
