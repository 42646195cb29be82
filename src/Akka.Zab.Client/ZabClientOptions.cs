using System.Net.Security;

namespace Akka.Zab.Client;

/// <summary>How a <see cref="ZabClient"/> connects.</summary>
public sealed record ZabClientOptions
{
    /// <summary>
    /// The session timeout to ask for, at least 1 ms; the server grants it within its own bounds. Default 10 s.
    /// The client gives up a server that has answered nothing that was sent in the last two thirds of it, be it
    /// because of a slow write; writes under way then fail with <see cref="ConnectionLossException"/>.
    /// </summary>
    public TimeSpan SessionTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// True to expire the session by the client's own clock when no server could be reached for the session timeout. Pending
    /// calls then fail with <see cref="SessionExpiredException"/>, so every call ends during an outage. With false, calls
    /// wait until a server answers, however long that takes; the session can then outlast an outage of the whole ensemble.
    /// Default true.
    /// </summary>
    public bool ExpireSessionLocally { get; init; } = true;

    /// <summary>
    /// How long the first connection is tried for, altogether, over all servers. Default 30 s.
    /// </summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long one server has to answer before the next one is tried. Default 2 s.</summary>
    public TimeSpan AttemptTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The pauses of the first round over the servers when all are tried in vain, together. The next round has twice
    /// that, and so on up to <see cref="MaxRetryPause"/>; up to half of each pause is taken off by chance. The first
    /// attempt after a lost connection is made at once. Default 200 ms.
    /// </summary>
    public TimeSpan RetryPause { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// What the pauses of a round grow to, but no more than a quarter of the session timeout. Default 2 s.
    /// </summary>
    public TimeSpan MaxRetryPause { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Whether the list of servers is tried in a random order; so clients spread over the servers. Default true.
    /// </summary>
    public bool Shuffle { get; init; } = true;

    /// <summary>
    /// Whether a server will do that has no leader and answers reads only, as long as no other takes this client; the
    /// servers need <c>akka.zab.read-only-mode</c> for it. It goes on with a new session as soon as one with a leader is
    /// found. A client that has a session of the ensemble waits for that instead. Default false.
    /// </summary>
    public bool AllowReadOnly { get; init; }

    /// <summary>
    /// The znode that is the root for this client, such as <c>/app</c>; it has to exist before anything can be created
    /// in it. Paths that the client gives and gets are relative to it. Default empty: the real root.
    /// </summary>
    public string Chroot { get; init; } = "";

    /// <summary>
    /// Over ZooKeeper's protocol: how to encrypt, with a client certificate if the server wants one. The name to check
    /// the server's certificate for is the host's, unless one is given. Default null: not encrypted.
    /// </summary>
    public SslClientAuthenticationOptions? Tls { get; init; }

    /// <summary>
    /// Who logs in with SASL's DIGEST-MD5, on each new connection before anything else; what servers that demand it
    /// (<c>sessionRequireClientSASLAuth</c>) need. If the first server refuses, to connect fails with
    /// <see cref="ZabError.AuthFailed"/>; one that does so later is left for the next. Default null: nobody.
    /// </summary>
    public SaslCredentials? Sasl { get; init; }

    /// <summary>
    /// Over ZooKeeper's protocol: the largest reply to accept, in bytes; the read that gets a larger one fails.
    /// Default 64 MiB.
    /// </summary>
    public int MaxFrame { get; init; } = 64 * 1024 * 1024;

    /// <summary>
    /// How many requests may be under way; later ones wait in this process. No more than the servers'
    /// <c>max-outstanding-requests</c>, which refuse what is beyond it. Default 5000.
    /// </summary>
    public int MaxOutstandingRequests { get; init; } = 5000;

    /// <summary>
    /// Credentials that are shown to every server, from the first on; as by <see cref="ZabClient.AddAuthAsync"/>. If
    /// they are refused, connecting fails with <see cref="AuthFailedException"/>. Default none.
    /// </summary>
    public IReadOnlyList<AddAuth> Credentials { get; init; } = [];

    /// <summary>
    /// What this client is called where operators look: the places that it takes in the lines of locks have its machine,
    /// its process and this as their data. Default null: only the first two.
    /// </summary>
    public string? Label { get; init; }

    /// <summary>The source of the order of servers and of the length of pauses.</summary>
    internal Random Random { get; init; } = Random.Shared;

    /// <summary>
    /// Called before the first connection with each server's failure, once every server has failed, and after each further
    /// attempt. It runs on the session's thread, so it must not block or throw.
    /// </summary>
    internal Action<string>? OnUnreachable { get; init; }

    /// <summary>The clock.</summary>
    internal TimeProvider Time { get; init; } = TimeProvider.System;

    /// <exception cref="ArgumentException">An option is null, or has a value with which no call could succeed.</exception>
    internal void Validate()
    {
        Client.Chroot.Check(Chroot);
        ArgumentNullException.ThrowIfNull(Credentials);
        ArgumentOutOfRangeException.ThrowIfLessThan(MaxOutstandingRequests, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(MaxFrame, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(RetryPause, TimeSpan.Zero);
        if (ConnectTimeout != Timeout.InfiniteTimeSpan) ArgumentOutOfRangeException.ThrowIfLessThan(ConnectTimeout, TimeSpan.Zero);
        if (AttemptTimeout != Timeout.InfiniteTimeSpan) ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(AttemptTimeout, TimeSpan.Zero);
    }
}
