namespace Akka.Zab.Testing;

/// <summary>
/// The tiers of the tests. A test is in the first one unless it or its class has <c>[Trait("Tier", "System")]</c>.
/// </summary>
public static class Tier
{
    /// <summary>True in a run without the system tier, which may start no program but <c>dotnet</c>.</summary>
    public static bool IsFirstOnly { get; } = Environment.GetEnvironmentVariable("ZAB_TEST_TIER") == "first";
}
