using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client.Codecs;
using Akka.Zab.Client.Remoting;

namespace Akka.Zab.Protocol;

/// <summary>
/// Filters the messages of other servers before a role sees them. If a secret is set, votes and the messages that open a link must
/// be authenticated. Messages with impossible values are always refused.
/// </summary>
internal sealed class PeerFilter
{
    /// <summary>The largest size of a vote without the text of its configuration, in bytes.</summary>
    public const int Envelope = FrameSize.Envelope + 1_024;

    private readonly PeerHost host;
    private readonly ServerSecrets secrets;
    private readonly MessageAuthenticator? authenticator;
    private readonly LimitedLog log;
    private readonly EventStream events;

    public PeerFilter(PeerHost host, ServerSecrets secrets, ActorSystem system, ILoggingAdapter log)
    {
        this.host = host;
        this.secrets = secrets;
        events = system.EventStream;
        this.log = new LimitedLog(log, TimeProvider.System);
        if (secrets.Accepted.Count > 0)
            authenticator = new MessageAuthenticator(secrets.Accepted, ((ExtendedActorSystem)system).Provider.DefaultAddress);
    }

    /// <summary>Sends a message outside a link, authenticated if a secret is set.</summary>
    public void Tell(ICanTell to, IServerMessage message) => to.Tell(
        secrets.Signs && message is Notification or FollowerInfo or LeaderInfo && to is IActorRef server
            ? authenticator!.Sign(message, server.Path.Address)
            : message,
        host.Me);

    /// <summary>The message for the role; null if it is refused, or belongs to the authentication.</summary>
    public object? Admit(object message, IActorRef sender, int highestEpoch, long round) => message switch
    {
        Authenticated authenticated => Open(authenticated, sender, highestEpoch, round),
        Introduction introduction => Meet(introduction, sender),
        Notification or FollowerInfo or LeaderInfo when secrets.IsRequired => Refuse(sender),
        IServerMessage plain => Validate(plain, sender, highestEpoch, round),
        _ => message,
    };

    private object? Validate(IServerMessage message, IActorRef sender, int highestEpoch, long round)
    {
        // A restored ensemble continues at the clock's epoch, which an empty server has never seen.
        var epoch = Math.Max(highestEpoch, EpochClock.At(host.WallClock));
        if (MessageCheck.WhyNot(message, host.Context.Self, epoch, round) is not { } reason)
            return message;
        var from = $"{sender.Path.Address}";
        log.Warn($"{message.GetType()}", $"A message from {from} is invalid, and is ignored: {reason}.", from);
        if (message is LinkMessage { Link: var link } and not FollowerInfo)
            return new LinkBroken(link, reason);
        return null;
    }

    private object? Open(Authenticated authenticated, IActorRef sender, int highestEpoch, long round)
    {
        var from = sender.Path.Address;
        if (authenticator is null)
            return LackSecret(from);
        var result = authenticator.Verify(authenticated, from);
        if (result == AuthResult.Invalid)
            OtherSecret(from);
        // An unknown sender gets no reply, because it may have forged its address.
        if (result == AuthResult.Stale || (result == AuthResult.Invalid && authenticator.Knows(from)))
            sender.Tell(authenticator.Introduce(authenticated.Proof, from), host.Me);
        if (result != AuthResult.Valid)
            return null;
        host.Metrics.ServersProved.Add(1);
        try
        {
            return ServerMessageRegistry.Messages.Read(authenticated.Statement) is IServerMessage message and not Authenticated
                ? Validate(message, sender, highestEpoch, round) : null;
        }
        catch (SerializationException damaged)
        {
            log.Warn("damaged", $"A message from {from} cannot be read, and is ignored: {damaged.Message}", $"{from}");
            return null;
        }
    }

    private object? Meet(Introduction introduction, IActorRef sender)
    {
        var from = sender.Path.Address;
        if (authenticator is null)
            return LackSecret(from);
        var result = authenticator.Meet(introduction, from, out var again);
        if (result == AuthResult.Invalid)
            OtherSecret(from);
        if (again is not null)
            Tell(sender, again);
        return null;
    }

    private object? Refuse(IActorRef sender)
    {
        var from = sender.Path.Address;
        host.Metrics.ServersRefused.Add(1);
        events.Publish(new SecretMismatch(from));
        log.Warn(
            "no secret",
            $"The server at {from} is refused: it has no akka.zab.secret, and this one has one. "
            + "Set the same secret on both.",
            $"{from}");
        // The reply makes the other server log the mismatch too.
        if (authenticator!.Knows(from))
            sender.Tell(authenticator.Introduce([], from), host.Me);
        return null;
    }

    private object? LackSecret(Address from)
    {
        events.Publish(new SecretMismatch(from));
        log.Warn(
            "secret",
            $"The server at {from} has an akka.zab.secret, and this one has none. "
            + "They ignore each other until both have the same.",
            $"{from}");
        return null;
    }

    private void OtherSecret(Address from)
    {
        host.Metrics.ServersRefused.Add(1);
        events.Publish(new SecretMismatch(from));
        log.Warn(
            $"secret {from}", $"The server at {from} is refused: its akka.zab.secret differs from that of this server.");
    }
}
