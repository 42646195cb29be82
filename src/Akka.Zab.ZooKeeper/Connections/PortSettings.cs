using Akka.Zab.ZooKeeper.Words;

namespace Akka.Zab.ZooKeeper.Connections;

/// <summary>How the port is opened.</summary>
/// <param name="Host">The address or name to listen on.</param>
/// <param name="Port">0 takes a free one.</param>
/// <param name="MaxConnectionsPerAddress">0 is no limit.</param>
/// <param name="MaxConnections">In total; 0 is no limit.</param>
/// <param name="Words">The words that are answered.</param>
/// <param name="Limits">For each connection.</param>
internal sealed record PortSettings(
    string Host,
    int Port,
    int MaxConnectionsPerAddress,
    IReadOnlyList<FourLetterWord> Words,
    ConnectionLimits Limits,
    int MaxConnections = 0)
{
    /// <summary>Whether the port without TLS is opened.</summary>
    public bool Plain { get; init; } = true;

    /// <summary>The port with TLS; null if there is none.</summary>
    public (string Host, int Port, TlsOptions Options)? Tls { get; init; }

    /// <summary>Of a member's settings.</summary>
    /// <param name="settings">The member's.</param>
    /// <param name="tls">If there is a port with TLS.</param>
    public static PortSettings Of(ZabSettings settings, TlsOptions? tls) => new(
        settings.ClientHost,
        settings.ClientPort,
        settings.MaxConnectionsPerAddress,
        WordsOf(settings.FourLetterWords, settings.Peer.ReadOnlyAfter is not null),
        new ConnectionLimits(
            MaxFrame: settings.MaxRequestBytes,
            MaxReply: settings.MaxReplyBytes,
            MaxRequests: settings.Sessions.MaxOutstandingRequests,
            MaxRequestBytes: Math.Max(8 << 20, settings.MaxRequestBytes))
        { ReplyBuffer = settings.Memory.ReplyBuffer },
        settings.MaxConnections)
    {
        Plain = settings.ClientPortEnabled,
        Tls = tls is null ? null : (settings.TlsPort!.Host, settings.TlsPort.Port, tls),
    };

    /// <summary>
    /// The words of a list of names, <c>*</c> being all that can be answered. Unknown names mean nothing. What
    /// ZooKeeper's own tools and clients rely on is answered whatever the list says, as by ZooKeeper: <c>srvr</c>, and in
    /// read-only mode <c>isro</c>, by which clients look for a server that writes.
    /// </summary>
    public static IReadOnlyList<FourLetterWord> WordsOf(IReadOnlyList<string> names, bool readOnlyMode = false)
        => [.. Enum.GetValues<FourLetterWord>().Where(word => word == FourLetterWord.Srvr
            || (word == FourLetterWord.Isro && readOnlyMode)
            || (word == FourLetterWord.Diag && names.Contains("conf"))
            || names.Contains("*") || names.Contains(FourLetterWords.NameOf(word)))];
}
