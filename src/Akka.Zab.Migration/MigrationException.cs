namespace Akka.Zab.Migration;

/// <summary>A live migration cannot continue, and a retry would not help. The message says what to do.</summary>
internal sealed class MigrationException(string message) : Exception(message);
