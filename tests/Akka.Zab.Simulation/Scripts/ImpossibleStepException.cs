namespace Akka.Zab.Simulation.Scripts;

/// <summary>A step needs a message, a write or a connection that does not exist.</summary>
internal sealed class ImpossibleStepException(string message) : InvalidOperationException(message);
