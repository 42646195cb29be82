using Akka.Actor;
using Akka.Zab.Tree;

namespace Akka.Zab.Protocol;

/// <summary>Worker to peer: the digest of the tree at this zxid.</summary>
internal sealed record DigestComputed(long Zxid, long Digest);

/// <summary>
/// Computes the digest of one tree on the default dispatcher. It takes one short step for each message, so it shares its
/// thread with other actors and can be stopped.
/// </summary>
internal sealed class DigestWorker(ZnodeTree tree, IActorRef peer) : UntypedActor
{
    private static readonly object Step = new();

    private readonly TreeHasher hasher = new(tree);

    public static Props Props(ZnodeTree tree, IActorRef peer) => Actor.Props.Create(() => new DigestWorker(tree, peer));

    protected override void PreStart() => Self.Tell(Step);

    protected override void OnReceive(object message)
    {
        if (!ReferenceEquals(message, Step))
            return;
        if (hasher.Step() is not { } digest)
        {
            Self.Tell(Step);
            return;
        }

        peer.Tell(new DigestComputed(tree.LastZxid, digest), Self);
        Context.Stop(Self);
    }

    protected override void PostStop() => hasher.Dispose();
}
