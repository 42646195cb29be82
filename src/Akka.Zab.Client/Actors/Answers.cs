using Akka.Actor;
using Akka.Event;

namespace Akka.Zab.Client.Actors;

/// <summary>How the client actor words and addresses its answers.</summary>
internal static class Answers
{
    /// <summary>True for an actor of this process that can be watched; false for no sender and for the sender of an <c>Ask</c>.</summary>
    public static bool IsLocalActor(this IActorRef? actor) =>
        actor is IActorRefScope { IsLocal: true } && actor.Path.Elements is ["user" or "system", ..];

    /// <summary>Sends an answer. If the message had no sender, a failure goes to <paramref name="log"/> and anything else is dropped.</summary>
    public static void Answer(this IActorRef recipient, object answer, IActorRef from, ILoggingAdapter? log = null)
    {
        if (recipient.IsNobody() || recipient is DeadLetterActorRef)
        {
            if (answer is Status.Failure { Cause: var cause }) log?.Warning("A message without a sender has failed: {0}", cause.Message);
            return;
        }
        // Akka.Remote can serialize neither a ZabException nor every message that a failure may refer to.
        if (answer is Status.Failure failure && recipient is IActorRefScope { IsLocal: false })
        {
            answer = new Status.Failure(
                new InvalidOperationException(failure.Cause.Message),
                new ErrorReply((failure.Cause as ZabException)?.Error ?? ZabError.BadArguments));
        }
        recipient.Tell(answer, from);
    }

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
                _ when request.GetType().Assembly != typeof(Request).Assembly => Invalid($"{request.GetType()} is not a request of Akka.Zab."),
                _ => RequestValidation.Check(request),
            };
        }
        catch (ArgumentNullException incomplete)
        {
            return Invalid(incomplete.Message);
        }
    }

    private static ErrorReply Invalid(string detail) => new(ZabError.BadArguments) { Detail = detail };

    private static string? FailedPath(Multi multi, MultiReply reply) => multi.Operations.Zip(reply.Results)
        .Where(pair => pair.Second is ErrorReply failed && failed.Error == reply.Error)
        .Select(static pair => RequestValidation.PathOf(pair.First)).FirstOrDefault();
}
