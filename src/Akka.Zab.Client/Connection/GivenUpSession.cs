namespace Akka.Zab.Client;

/// <summary>
/// A session that has expired by its client's clock, so its timeout has passed and its holds are lost. Servers that
/// were down or stalled themselves still have it, and the application's next session would wait behind its znodes.
/// </summary>
/// <param name="Grant">Its id, password and timeout.</param>
/// <param name="Credentials">Those of its last connection, for servers that require a login.</param>
internal sealed record GivenUpSession(SessionGrant Grant, IReadOnlyList<AddAuth> Credentials);
