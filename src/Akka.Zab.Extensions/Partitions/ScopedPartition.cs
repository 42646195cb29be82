using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Extensions;

/// <summary>The partition of one scope.</summary>
internal sealed class ScopedPartition : IPartition
{
    private (int Number, Hold Hold)? _owned;

    public int Number => Owned.Number;

    public long FencingToken => Owned.Hold.FencingToken;

    public CancellationToken Lost => Owned.Hold.Lost;

    private (int Number, Hold Hold) Owned => _owned ?? throw new InvalidOperationException(
        "IPartition only works in the scope of a service that AddPartitionedService has registered.");

    public void Set(int number, Hold hold) => _owned = (number, hold);
}
