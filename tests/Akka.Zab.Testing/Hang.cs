namespace Akka.Zab.Testing;

/// <summary>The timeout that ends a test which hangs.</summary>
public static class Hang
{
    /// <summary>
    /// The limit for every wait whose length is not the test's subject. A passing test never reaches it, so it is
    /// long enough for an overloaded machine.
    /// </summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);
}
