using Akka.Actor;
using Akka.Zab.Client.Coordination;

namespace Akka.Zab.TestKit;

/// <summary>Lets a unit test run an entity or a leased singleton without a cluster.</summary>
public static class FencingTokenPropsExtensions
{
    /// <summary>
    /// Returns props whose actor and its descendants get this token from <see cref="ZabLease.FencingTokenOf"/>, also
    /// after a restart. It needs no ensemble. Below a real lease, they get the lease's token.
    /// </summary>
    /// <param name="props">The actor's props.</param>
    /// <param name="fencingToken">The token: positive, and higher for a later owner.</param>
    /// <exception cref="ArgumentOutOfRangeException">The token is zero or negative.</exception>
    public static Props WithFencingToken(this Props props, long fencingToken)
    {
        ArgumentNullException.ThrowIfNull(props);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(fencingToken);
        return GivenToken.AddTo(props, fencingToken);
    }
}
