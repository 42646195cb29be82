using System.Text;
using Akka.Cluster.Serialization;
using Akka.Dispatch.SysMsg;
using Akka.Remote.Serialization;
using Akka.Util;
using Akka.Zab.Client;
using Akka.Zab.Client.Remoting;

namespace Akka.Zab.Remoting;

/// <summary>
/// The filter of <c>zab server</c>: which actors may receive which messages from other processes. Everything else is dropped
/// before any serializer or actor sees it.
/// </summary>
internal static class AllowList
{
    private const string Daemon = ClusterMessages.Daemon;
    private const int LongestPath = 2048;

    /// <summary>A <c>*</c> at the end of a path stands for the rest of one name.</summary>
    private static readonly Rule[] Rules =
    [
        // Servers. MemberFilter adds what each of these messages needs.
        new(SerializerId.Server, ["*"], ["/system/zab/peer", "/user/zab/peer"]),
        new(SerializerId.Client, ["part/1"], ["/system/zab/peer"]),
        new(SerializerId.Server, ["how-do-you-stand/1"], ["/user/zab/standing"]),
        new(SerializerId.Server, ["tell-figures/1", "tell-clients/1"], ["/user/zab-figures"]),
        new(SerializerId.Server, ["standing/1", "figures/1", "clients/1"], ["/temp/*"]),
        new(SerializerId.Misc, ["AID"], ["/system/zab/reconnector"], Trust.Address),

        // Clients. The names of sessions and of this process's own clients cannot be guessed.
        new(SerializerId.Client, ["requests/1", "detach/1", "part/1"], ["/system/zab/sessions/*"]),
        new(SerializerId.Client, ["connect/1"], ["/user/zab/clients", "/system/zab/clients"]),
        new(SerializerId.Client, ["connected/1", "connect-refused/1", "outputs/1", "disconnected/1", "part/1"], ["/system/zab-client-*"]),
        new(SerializerId.SystemMessage, [typeof(Watch).TypeQualifiedName(), typeof(Unwatch).TypeQualifiedName()],
            ["/user/zab", "/user/zab/clients", "/system/zab/clients", "/system/zab/sessions/*"]),
        new(SerializerId.Misc, ["ID"], ["/", "/user", "/user/zab", "/user/zab/clients", "/user/zab/peer", "/system/zab/clients"]),
        new(SerializerId.Misc, ["AID"], [$"/system/{IdleEndpoints.Name}", $"/system/{CrossedConnections.Name}"]),

        // The Akka cluster.
        new(SerializerId.Cluster, ClusterMessages.ToDaemon, [Daemon]),
        new(SerializerId.Cluster, ClusterMessages.JoinAnswers, [$"{Daemon}/joinSeedNodeProcess-*", $"{Daemon}/firstSeedNodeProcess-*"]),
        new(SerializerId.Cluster, ClusterMessages.JoinAnswers, [ClusterNames.Applications]),
        new(SerializerId.Misc, ["RWHR"], [ClusterNames.Applications]),
        new(SerializerId.Bytes, [""], [ClusterNames.Applications, $"/system/{ClusterNames.Participation}"]),
        new(SerializerId.Cluster, ["HB", ClusterMessages.LegacyHeartbeat], ["/system/cluster/heartbeatReceiver"]),
        new(SerializerId.Cluster, ["HBR", ClusterMessages.LegacyHeartbeatAnswer], [$"{Daemon}/heartbeatSender"]),
        new(SerializerId.Misc, ["RWHB"], ["/system/remote-watcher"]),
    ];

    /// <summary>The manifests by which the rules name Akka.NET's messages. A renamed message would be dropped.</summary>
    public static AkkaInternal[] Requirements() =>
    [
        AkkaInternal.Manifests(
            typeof(ClusterMessageSerializer), ManifestsOf(SerializerId.Cluster), "This server may be unable to join an Akka cluster."),
        AkkaInternal.Manifests(
            typeof(MiscMessageSerializer), ManifestsOf(SerializerId.Misc),
            "Other processes may be unable to identify or watch this server's actors."),
    ];

    /// <inheritdoc cref="MessageFilter"/>
    public static Verdict Check(Envelope envelope, ConnectionEnds ends)
    {
        if (envelope.Recipient.Length > LongestPath || envelope.Sender?.Length > LongestPath)
            return Verdict.Refuse($"it has a path of more than {LongestPath} characters");
        if (Addresses.Below(ends.Self, envelope.Recipient) is not { } recipient)
        {
            return Verdict.Refuse(
                $"it is not addressed to {ends.Self}, the address of this server, whose name is set by "
                + "akka.zab.system-name");
        }
        var message = envelope.Content;
        if (Target(recipient, envelope.Message) is not { } path || NameOf(message) is not { } name
            || Find(message.Serializer, name, path) is not { } rule)
        {
            return Verdict.Refuse("that actor does not accept such a message from another process");
        }
        // A client's process may forward for another client's, but never for a server.
        if (envelope.Sender is { } sender && !ends.IsPeers(sender)
            && (message.Serializer != SerializerId.Client || Addresses.Of(sender) is not { } other || ends.IsServer(other)))
        {
            return Verdict.Refuse("its sender has another address than the connection");
        }
        return WhyNot(message, envelope, ends) is { } reason
            ? Verdict.Refuse(reason)
            : new Verdict((Trust)Math.Max((int)rule.Needs, (int)MemberFilter.Needs(envelope)));
    }

    private static IEnumerable<string> ManifestsOf(int serializer) =>
        Rules.Where(rule => rule.Serializer == serializer).SelectMany(static rule => rule.Messages);

    private static Rule? Find(int serializer, string name, string path)
    {
        foreach (var rule in Rules)
        {
            if (rule.Serializer == serializer && Matches(rule.Paths, path) && (rule.Messages is ["*"] || rule.Messages.Contains(name)))
                return rule;
        }
        return null;
    }

    private static bool Matches(string[] patterns, string path)
    {
        foreach (var pattern in patterns)
        {
            if (pattern[^1] != '*' ? pattern == path
                : path.AsSpan().StartsWith(pattern.AsSpan(..^1)) && path.Length >= pattern.Length
                    && path.AsSpan(pattern.Length - 1).IndexOfAny("/.%#") < 0)
            {
                return true;
            }
        }
        return false;
    }

    /// <summary>The path of the one actor that the message is for; null for a selection with wildcards or <c>..</c>.</summary>
    public static string? Target(string recipient, Payload message)
    {
        const int ChildName = 2;
        if (message.Serializer != SerializerId.Selection)
        {
            var uid = recipient.IndexOf('#', StringComparison.Ordinal);
            return uid < 0 ? recipient : int.TryParse(recipient.AsSpan(uid + 1), out _) ? recipient[..uid] : null;
        }
        if (recipient != "/" || message.Manifest.Length > 0) return null;
        var path = new StringBuilder();
        foreach (var element in message.Body.All(2))
        {
            if (element.Int32(1) != ChildName || path.Length + element[2].Length > LongestPath) return null;
            path.Append('/').Append(element[2].Text);
        }
        return path.ToString();
    }

    // A client message has its name in its body, because Akka.NET would resolve a manifest as a .NET type.
    public static string? NameOf(Payload message) => message switch
    {
        { Serializer: not SerializerId.Client } => message.Manifest,
        { Manifest: "", Body.Bytes.Span: [1, var length, .. var rest] } when length <= rest.Length =>
            Encoding.Latin1.GetString(rest[..length]),
        _ => null,
    };

    private static string? WhyNot(Payload message, Envelope envelope, ConnectionEnds ends) => message switch
    {
        _ when envelope.Sequence is not null && message.Serializer != SerializerId.SystemMessage =>
            "only system messages have sequence numbers",
        { Serializer: SerializerId.Misc or SerializerId.SystemMessage, Body.Length: > 2 * LongestPath } => "it is too long",
        { Serializer: SerializerId.Misc, Manifest: "ID" or "AID" } when Payload.Read(message.Body[1])
            is not ({ Serializer: SerializerId.Primitive } or { Serializer: SerializerId.Null or SerializerId.Bytes, Manifest: "" }) =>
            "its id is not a string, a number or bytes",
        // With the roles swapped, Watch makes the recipient watch any actor, and fail when that one stops.
        { Serializer: SerializerId.SystemMessage } when message.Body[1][1].Text != envelope.Recipient
            || !ends.IsPeers(message.Body[2][1].Text) =>
            "only an actor of the peer may watch the recipient",
        { Serializer: SerializerId.Cluster } => ClusterMessages.WhyNot(message, ends.Peer),
        _ => null,
    };

    private sealed record Rule(int Serializer, string[] Messages, string[] Paths, Trust Needs = Trust.None);
}
