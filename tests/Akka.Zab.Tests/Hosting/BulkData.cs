namespace Akka.Zab.Tests.Hosting;

/// <summary>
/// Tests that send many megabytes through an ensemble in this process. They run alone, because a write that competes with other
/// tests for the CPU and the GC can outlast its client's heartbeat.
/// </summary>
[CollectionDefinition(nameof(BulkData), DisableParallelization = true)]
public sealed class BulkData;
