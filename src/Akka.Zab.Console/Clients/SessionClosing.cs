using Akka.Zab.Pages.Frame;

namespace Akka.Zab.Pages.Clients;

/// <summary>Closes a session for the Sessions and Locks pages.</summary>
internal static class SessionClosing
{
    /// <summary>Says why the user cannot close a session; null if they can.</summary>
    public static async Task<string?> RefusalToCloseAsync(this Visitor visitor, long session)
    {
        if (!visitor.MayOperate) return "Closing a session needs the role operate.";
        var tree = await visitor.ReadAsync().ConfigureAwait(false);
        return !tree.Has(session) ? "It has already ended."
            : tree.MayEnd(session) ? null
            : tree.EphemeralCount(session) == 0 ? "Only the superuser can close a session without ephemeral znodes."
            : "Closing this session needs DELETE permission on all its ephemeral znodes.";
    }

    /// <summary>Closes a session, and returns the outcome for the user.</summary>
    /// <param name="visitor">The user.</param>
    /// <param name="session">The session, which may have ended while the user was asked to confirm.</param>
    /// <param name="client">The name of its client.</param>
    public static async Task<string> CloseAsync(this Visitor visitor, long session, string client)
    {
        var failure = await visitor.RefusalToCloseAsync(session).ConfigureAwait(false) is { } refusal
            ? new Failure(refusal)
            : await visitor.TryEndAsync(session).ConfigureAwait(false);
        return Failure.Report(failure, $"The session of {client}", "closed");
    }
}
