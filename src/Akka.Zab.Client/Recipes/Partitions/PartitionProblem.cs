namespace Akka.Zab.Client.Recipes;

/// <summary>A problem that delays work, but does not end <see cref="ZabPartitions.RunAsync"/>.</summary>
/// <param name="Partition">The affected partition; null if the problem concerns the whole worker.</param>
/// <param name="Message">What happened, and what the worker does about it.</param>
/// <param name="Exception">The cause, if it is an exception.</param>
public sealed record PartitionProblem(int? Partition, string Message, Exception? Exception);
