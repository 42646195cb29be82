namespace Akka.Zab.TestKit.Probes;

/// <summary>
/// An expectation on a <see cref="ProbedPeer"/> or its probes failed, or a probe sent what it cannot send. The message ends with
/// the latest protocol messages and log entries of the peer.
/// </summary>
public sealed class ProbeException : Exception
{
    internal ProbeException(string message, Exception? cause = null)
        : base(message, cause)
    {
    }
}
