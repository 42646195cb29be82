namespace Akka.Zab;

/// <summary>A store lacks a row that it has confirmed, as after a failover to a standby that lagged.</summary>
internal sealed class LostRowsException(string persistenceId, long row)
    : Exception($"The database has lost row {row} of '{persistenceId}', which it had confirmed.");
