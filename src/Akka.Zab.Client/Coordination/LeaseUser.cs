namespace Akka.Zab.Client.Coordination;

/// <summary>The part of Akka.NET that a lease belongs to.</summary>
internal enum LeaseUser
{
    /// <summary>The split-brain resolver, or the application's own code.</summary>
    Other,

    /// <summary>The manager of a cluster singleton, which includes sharding's coordinator.</summary>
    Singleton,

    /// <summary>A shard.</summary>
    Shard,
}

/// <summary>Reads the names that Akka.NET gives its leases.</summary>
internal static class LeaseNames
{
    /// <summary>Returns a lease's user. The names are stable, because all nodes must agree on them.</summary>
    public static LeaseUser UserOf(string leaseName, string systemName) =>
        leaseName.StartsWith($"{systemName}-shard-", StringComparison.Ordinal) ? LeaseUser.Shard
        : leaseName.StartsWith($"{systemName}-singleton-", StringComparison.Ordinal) ? LeaseUser.Singleton
        : LeaseUser.Other;
}
