using Akka.Actor;
using Akka.Event;
using Akka.Routing;

namespace Akka.Zab.Client.Actors;

/// <summary>How the client actor words and addresses its answers.</summary>
internal static class Answers
{
    /// <summary>True for an actor of this process that can be watched; false for no sender and for the sender of an <c>Ask</c>.</summary>
    public static bool IsLocalActor(this IActorRef? actor) =>
        actor is IActorRefScope { IsLocal: true } && actor.IsActor();

    /// <summary>True for an actor of any process; false for no sender and for the sender of an <c>Ask</c>.</summary>
    public static bool IsActor(this IActorRef? actor) => actor?.Path.Elements is ["user" or "system" or "remote", ..];

    /// <summary>True for an actor that has stopped by the time a shutdown waits for releases.</summary>
    public static bool IsUserActor(this IActorRef actor) => actor.Path.Elements is ["user", ..];

    /// <summary>
    /// Sends an answer. If the message had no sender, a failure goes to <paramref name="log"/> and anything else is
    /// dropped.
    /// </summary>
    public static void Answer(this IActorRef recipient, object answer, IActorRef from, ILoggingAdapter? log = null)
    {
        if (recipient.IsNobody() || recipient is DeadLetterActorRef)
        {
            if (answer is Status.Failure { Cause: var cause }) log?.Warning("A message without a sender has failed: {0}", cause.Message);
            return;
        }
        if (recipient is IActorRefScope { IsLocal: false })
            recipient.Tell(RemoteAnswers.Of(answer, recipient, from), from);
        else if (answer is Status.Failure && VerifyingCellOf(recipient) is { } cell)
            cell.Dispatcher.Dispatch(cell, new Envelope(answer, from));
        else
            Outbox.Tell(recipient, answer, from);
    }

    /// <summary>Adds the id of a <see cref="CorrelatedRequest"/>, if there is one, to the request's answer.</summary>
    public static object Correlate(object answer, string? id) => (answer, id) switch
    {
        (Reply reply, not null) => new CorrelatedReply(id, reply),
        (Status.Failure { State: Request request } failure, not null) =>
            new Status.Failure(failure.Cause, new CorrelatedRequest(id, request)),
        _ => answer,
    };

    /// <summary>Returns a reply that reports success as it is, and any other as a <see cref="Status.Failure"/>.</summary>
    public static object Of(Request request, Reply reply) => (request, reply) switch
    {
        (_, ErrorReply error) => new Status.Failure(error.ToException(RequestValidation.PathOf(request)), request),
        (Multi multi, MultiReply { Error: not ZabError.Ok } failed) =>
            new Status.Failure(new ZabMultiException(failed.Error, failed.Results, FailedPath(multi, failed)), request),
        _ => reply,
    };

    /// <summary>Returns the refusal of a request that must not reach the session; null for any other.</summary>
    public static ErrorReply? RefusalOf(Request request)
    {
        try
        {
            return request switch
            {
                CloseSession => Invalid("The client actor owns its session. Stop the actor to close it."),
                SaslLogin => Invalid("The client actor logs in by itself. Set ZabClientOptions.Sasl or akka.zab.client.sasl."),
                SetWatches => Invalid("The client actor restores watches by itself. Send AddWatch or ResumeWatch."),
                Refused refused => new ErrorReply(refused.Error),
                _ when request.GetType().Assembly != typeof(Request).Assembly =>
                    Invalid($"{request.GetType()} is not a request of Akka.Zab."),
                _ => RequestValidation.Check(request),
            };
        }
        catch (ArgumentNullException incomplete)
        {
            return Invalid(incomplete.Message);
        }
    }

    /// <summary>
    /// Returns an actor's cell if <c>serialize-messages</c> is on. Akka.NET's serializers cannot copy our exceptions,
    /// and <see cref="Status.Failure"/> cannot be marked as local, so a failure goes directly to the mailbox.
    /// </summary>
    private static ActorCell? VerifyingCellOf(IActorRef recipient)
    {
        if (recipient is not ActorRefWithCell { Underlying.System.Settings.SerializeAllMessages: true } actor)
            return null;
        // A top-level actor gets its cell a moment after ActorOf has returned.
        SpinWait.SpinUntil(() => actor.Underlying is ActorCell, TimeSpan.FromSeconds(1));
        // A router's mailbox does not lead to its routees.
        return actor.Underlying is ActorCell cell && cell.Props.RouterConfig is NoRouter ? cell : null;
    }

    private static ErrorReply Invalid(string detail) => new(ZabError.BadArguments) { Detail = detail };

    private static string? FailedPath(Multi multi, MultiReply reply) =>
        ZabClient.FailedOperation(multi, reply) is { } failed ? RequestValidation.PathOf(failed) : null;
}
