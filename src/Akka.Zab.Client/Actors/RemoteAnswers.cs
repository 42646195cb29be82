using Akka.Actor;
using Akka.Zab.Client.Codecs;

namespace Akka.Zab.Client.Actors;

/// <summary>Keeps a sender in another process from waiting for a message that would not arrive.</summary>
internal static class RemoteAnswers
{
    // Covers this system's address, the actors' uids and Akka.Remote's framing.
    private const int EnvelopeBytes = 512;
    private const int MaxErrorLength = 4096;

    /// <summary>Returns an answer in a form that Akka.Remote delivers.</summary>
    public static object Of(object answer, IActorRef recipient, IActorRef from)
    {
        // Akka.Remote can serialize neither a ZabException nor every message that a failure may refer to.
        if (answer is Status.Failure failure)
        {
            var error = (failure.Cause as ZabException)?.Error ?? ZabError.BadArguments;
            return Failure(failure.Cause.Message, error, (failure.State as CorrelatedRequest)?.Id);
        }
        if (answer is not IZabMessage || from is not ActorRefWithCell { Underlying.System: var system }) return answer;
        var (registry, frame) = (ClientMessageRegistry.For(system), FrameSize.Of(system));
        var room = frame - EnvelopeBytes - recipient.Path.ToString().Length - from.Path.ToString().Length;
        if (registry.Measure(answer) <= room) return answer;
        var size = registry.Write(answer).Length;
        return size <= room ? answer : Failure(
            $"The request was executed, but its reply of {size} bytes does not fit Akka.Remote's maximum-frame-size "
            + $"of {frame} bytes. Start a client actor in the sender's actor system with ZabClientActor.Start.",
            ZabError.MarshallingError, (answer as CorrelatedReply)?.Id);
    }

    private static Status.Failure Failure(string message, ZabError error, string? id) => new(
        new InvalidOperationException(message.Length > MaxErrorLength ? $"...{message[^MaxErrorLength..]}" : message),
        Answers.Correlate(new ErrorReply(error), id));
}
