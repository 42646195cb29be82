namespace Akka.Zab.Protocol;

/// <summary>
/// Numbered questions to the followers, and how far a quorum has answered: when it has answered one that was asked
/// after a moment, no other leader was established before that moment. The leader itself needs no question.
/// </summary>
internal sealed class QuorumConfirmation(int self, IQuorum quorum)
{
    private readonly QuorumCount answered = new(quorum);

    /// <summary>The last question asked.</summary>
    public long Asked { get; private set; }

    /// <summary>The last question that a quorum has answered.</summary>
    public long Confirmed { get; private set; }

    /// <summary>Whether a question is in flight.</summary>
    public bool IsAsking => Confirmed < Asked;

    /// <summary>The number of a new question.</summary>
    public long Ask()
    {
        Answer(self, ++Asked);
        return Asked;
    }

    public void Answer(int server, long question)
    {
        answered.Reach(server, question);
        Confirmed = answered.ReachedByQuorum(Confirmed);
    }

    public void Leave(int server) => answered.Forget(server);
}
