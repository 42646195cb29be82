namespace Akka.Zab.Examples.Protocols.Paxos;

/// <summary>A value under a number. No two proposals have the same number.</summary>
internal sealed record Proposal(int Number, string Value);

/// <summary>Phase 1, from the proposer: asks for a promise to reject lower numbers.</summary>
internal sealed record Prepare(int Number);

/// <summary>The acceptor's promise, with the last proposal that it accepted, if any.</summary>
internal sealed record Promise(int Number, Proposal? Accepted);

/// <summary>Phase 2, from the proposer: asks the acceptor to accept a proposal.</summary>
internal sealed record Accept(Proposal Proposal);

/// <summary>Tells the learner that an acceptor has accepted a proposal.</summary>
internal sealed record Accepted(Proposal Proposal);

/// <summary>Rejection in either phase: the acceptor has promised a higher number.</summary>
internal sealed record Outbid(int Number);

/// <summary>From the learner: the chosen value, which can never change.</summary>
internal sealed record Chosen(string Value);
