namespace Akka.Zab.Extensions;

/// <summary>
/// Tells a request or a health check whether this process leads. <c>AddLeaderService</c> registers it as a singleton.
/// </summary>
public interface ILeaderStatus
{
    /// <summary>True if this process certainly leads right now. It sends nothing.</summary>
    /// <param name="path">The path that was passed to <c>AddLeaderService</c>.</param>
    /// <param name="client">The name of the client; empty for the default client.</param>
    /// <remarks>The process can be paused right after the answer, so this does not replace the fencing token.</remarks>
    /// <exception cref="ArgumentException">No leader service has this path and client.</exception>
    bool HasLeadership(string path, string client = "");
}
