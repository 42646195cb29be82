namespace Akka.Zab.Examples.Protocols.ThreePhaseCommit;

/// <summary>Phase 1, from the coordinator: asks whether the balance can change by this amount.</summary>
internal sealed record CanCommit(int Change);

/// <summary>The participant votes yes.</summary>
internal sealed record Yes;

/// <summary>The participant votes no.</summary>
internal sealed record No;

/// <summary>From the coordinator, instead of phase 2: the transaction is aborted.</summary>
internal sealed record Abort;

/// <summary>Phase 2, from the coordinator: all participants have voted yes.</summary>
internal sealed record PreCommit;

/// <summary>The participant acknowledges PreCommit.</summary>
internal sealed record Ready;

/// <summary>Phase 3, from the coordinator: commit.</summary>
internal sealed record DoCommit;

/// <summary>Timer message: the other side has not answered within the timeout.</summary>
internal sealed record Silence;

/// <summary>Asks a participant for its balance. The reply is a number.</summary>
internal sealed record GetBalance;
