using Akka.Actor;
using Akka.Event;

namespace Akka.Zab.Client.Leadership;

/// <summary>The actor that <see cref="ZabLeadership"/> returns. The candidacy ends when it stops.</summary>
/// <remarks>
/// It is a system actor, because a child would stop before its parent and its siblings have. A <see cref="Sentinel"/>
/// takes its place among the children, and reports what supervision does to them.
/// </remarks>
/// <param name="candidacy">The candidacy, which a later call of <c>Start</c> may take over.</param>
/// <param name="call">The number of the call that started this actor.</param>
/// <param name="parent">The actor whose context was passed; null for an actor system.</param>
internal sealed class LeadershipActor(ActorCandidacy candidacy, int call, IActorRef? parent) : UntypedActor
{
    private const string FirstEcho = "first", LastEcho = "last";

    private bool _isRetired;
    private LeadershipOver? _failure;

    protected override void PreStart()
    {
        Context.Watch(candidacy.Candidate);
        if (parent is not null) Context.Watch(parent);
    }

    protected override void PostStop()
    {
        if (!_isRetired && !candidacy.Leave(call)) candidacy.Resign(call);
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Resign:
                candidacy.Resign(call);
                break;
            case StandAgain:
                candidacy.Stand(call);
                break;
            case Notice.SentinelRestarted:
                candidacy.OnChildrenRestarted(call);
                break;
            case Notice.SentinelStopped:
                // A parent that stops never answers. One that restarts answers after its constructor.
                Echo(parent!, FirstEcho);
                break;
            case Notice.Failed failed:
                // A candidate that is restarting may replace the candidacy, and must not be told of its end then.
                _failure = failed.Over;
                if (candidacy.Candidate is ActorRefWithCell) Echo(candidacy.Candidate, FirstEcho);
                else candidacy.Leave(call, _failure);
                break;
            case ActorIdentity { Subject: { } actor, MessageId: FirstEcho }:
                // The second answer also follows the messages that the constructor has sent to its own actor.
                Echo(actor, LastEcho);
                break;
            case ActorIdentity { Subject: not null, MessageId: LastEcho }:
            case ActorIdentity when _failure is not null:
                candidacy.Leave(call, _failure ?? new LeadershipOver(candidacy.Path, null));
                break;
            case Notice.Retired:
                _isRetired = true;
                candidacy.Confirm();
                Context.Stop(Self);
                break;
            case Terminated:
                Context.Stop(Self);
                break;
        }
    }

    private void Echo(IActorRef actor, string id) => Outbox.Tell(actor, new Identify(id), Self);

    /// <summary>The messages that an election actor gets from its candidacy and its sentinel.</summary>
    internal abstract record Notice : IDeadLetterSuppression, INoSerializationVerificationNeeded
    {
        internal sealed record Retired : Notice;

        internal sealed record Failed(LeadershipOver Over) : Notice;

        internal sealed record SentinelRestarted : Notice;

        internal sealed record SentinelStopped : Notice;
    }

    /// <summary>A child of the application's actor, which lives as long as the election actor.</summary>
    internal sealed class Sentinel(IActorRef election) : UntypedActor
    {
        protected override void PreStart() => Context.Watch(election);

        protected override void PreRestart(Exception reason, object message) =>
            election.Tell(new Notice.SentinelRestarted());

        protected override void PostStop() => election.Tell(new Notice.SentinelStopped());

        protected override void OnReceive(object message)
        {
            if (message is Terminated) Context.Stop(Self);
        }
    }
}
