using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;
using Akka.Zab.Client;

namespace Akka.Zab.Server.Host.ClusterMembership;

/// <summary>
/// The mailbox of the cluster's daemon. It publishes each first contact of a joining node as a
/// <see cref="JoinRequested"/>, because Akka.Cluster has no hook that decides who answers one.
/// </summary>
internal sealed class JoinMailbox(Akka.Actor.Settings settings, Config config)
    : MailboxType(settings, config), IProducesMessageQueue<JoinMailbox.Queue>
{
    public const string Id = "akka.actor.mailbox.zab-join";

    public static string Hocon { get; } =
        $"{Id}.mailbox-type = \"{typeof(JoinMailbox).FullName}, {typeof(JoinMailbox).Assembly.GetName().Name}\"";

    public override IMessageQueue Create(IActorRef owner, ActorSystem system) => new Queue(system);

    internal sealed class Queue(ActorSystem system) : UnboundedMessageQueue, IMessageQueue
    {
        void IMessageQueue.Enqueue(IActorRef receiver, Envelope envelope)
        {
            if (envelope.Message is JoinRequested admitted)
                Enqueue(receiver, new Envelope(admitted.InitJoin, admitted.Joiner));
            else if (envelope.Message.GetType().FullName == AkkaLookups.Names.InitJoin)
                system.EventStream.Publish(new JoinRequested(envelope.Message, envelope.Sender, receiver));
            else
                Enqueue(receiver, envelope);
        }
    }
}

/// <summary>A node asks which member it can join. Sending this to the daemon lets this server answer.</summary>
internal sealed record JoinRequested(object InitJoin, IActorRef Joiner, IActorRef Daemon)
    : INoSerializationVerificationNeeded;
