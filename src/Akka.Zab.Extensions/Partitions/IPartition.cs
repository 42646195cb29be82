namespace Akka.Zab.Extensions;

/// <summary>
/// The partition of a service added with <c>AddPartitionedService</c>. Inject it into that service or its scoped
/// dependencies. In any other scope, its members throw <see cref="InvalidOperationException"/>.
/// </summary>
public interface IPartition
{
    /// <summary>The partition's number, from 0.</summary>
    int Number { get; }

    /// <summary>
    /// A number that increases with every new owner of this partition. The protected resource must reject a token
    /// lower than the highest it has seen for the partition.
    /// </summary>
    long FencingToken { get; }

    /// <summary>Cancelled when the partition is lost, but not when it is handed over.</summary>
    CancellationToken Lost { get; }
}
