using Akka.Zab.Client;

namespace Akka.Zab.Pages.Frame;

/// <summary>Why a user's action has not succeeded.</summary>
/// <param name="Message">The explanation for the user.</param>
/// <param name="Error">The servers' error; null if the console itself has refused.</param>
internal sealed record Failure(string Message, ZabError? Error = null)
{
    public static Failure TimedOut { get; } =
        new("The request timed out. It may still be applied.", ZabError.OperationTimeout);

    /// <summary>True if the action may have been applied, or may still be.</summary>
    public bool IsUncertain => Error is ZabError.OperationTimeout or ZabError.ConnectionLoss;

    /// <summary>Says how an action has ended.</summary>
    /// <param name="failure">The failure; null on success.</param>
    /// <param name="subject">What was acted on, such as <c>Server 3</c>.</param>
    /// <param name="done">The action as a participle, such as <c>removed</c>.</param>
    public static string Report(Failure? failure, string subject, string done) => failure switch
    {
        null => $"{subject} was {done}.",
        { IsUncertain: true } =>
            $"{subject} may or may not have been {done}: the ensemble has not answered. Check once it has a leader.",
        _ => $"{subject} was not {done}: {failure.Message}",
    };
}
