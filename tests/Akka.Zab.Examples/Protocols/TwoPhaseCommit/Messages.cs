namespace Akka.Zab.Examples.Protocols.TwoPhaseCommit;

/// <summary>Phase 1, from the coordinator: asks whether the balance can change by this amount.</summary>
internal sealed record Prepare(int Change);

/// <summary>The participant votes yes, and promises to apply either decision.</summary>
internal sealed record Yes;

/// <summary>The participant votes no.</summary>
internal sealed record No;

/// <summary>Phase 2, from the coordinator: all participants commit, or all abort.</summary>
internal sealed record Decision(bool Commit);

/// <summary>The participant has applied the decision.</summary>
internal sealed record Done;

/// <summary>Asks a participant for its balance. The reply is a number.</summary>
internal sealed record GetBalance;
