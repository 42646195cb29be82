namespace Akka.Zab.Testing;

/// <summary>What ends a test that waits in vain.</summary>
public static class Hang
{
    /// <summary>
    /// The limit for every wait whose length is not the test's subject. A passing test never reaches it, so it is
    /// long enough for an overloaded machine.
    /// </summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);
}
