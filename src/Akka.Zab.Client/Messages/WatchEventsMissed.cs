namespace Akka.Zab.Client.Actors;

/// <summary>
/// Sent to the owner of a watch that may have missed events, or to the subscribers of its client: read the znodes
/// again. A persistent watch is in place again by then; a one-shot watch has to be set again.
/// </summary>
/// <param name="Path">The path of the watch.</param>
public sealed record WatchEventsMissed(string Path);
