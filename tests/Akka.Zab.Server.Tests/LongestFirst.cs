using Xunit.Abstractions;

[assembly: TestCollectionOrderer("Akka.Zab.Server.Tests.LongestFirst", "Akka.Zab.Server.Tests")]

namespace Akka.Zab.Server.Tests;

/// <summary>Starts the longest test classes first, so that a run does not end with one of them alone.</summary>
internal sealed class LongestFirst : ITestCollectionOrderer
{
    static readonly string[] _longest =
        ["builds", ".Replacement.", ".ClusterMembership.", "UnderKills", ".BackToBack.", ".Compatibility.", "Ensemble"];

    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) =>
        testCollections
            .OrderBy(collection => _longest.TakeWhile(part => !collection.DisplayName.Contains(part)).Count())
            .ThenBy(collection => collection.DisplayName, StringComparer.Ordinal);
}
