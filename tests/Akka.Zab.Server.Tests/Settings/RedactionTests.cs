using Akka.Zab.Server.Configuration.Hocon;

namespace Akka.Zab.Server.Tests.Settings;

/// <summary>The values that <c>zab check</c> prints.</summary>
public class RedactionTests
{
    [Theory]
    [InlineData("admin.users = [\"bob:HASH\"]", "[(set, not shown)]")]
    [InlineData("admin.users = \"bob:HASH\"", "(set, not shown)")]
    [InlineData("sasl.users = [{ name = bob, hash = HASH }]", "[{ name = bob, hash = (set, not shown) }]")]
    [InlineData("require-secret = on", "on")]
    public void Only_credentials_are_hidden(string setting, string shown)
    {
        var resolver = new HoconResolver(_ => null, _ => null);
        resolver.Add(HoconFile.Parse($"akka.zab.{setting}", "zab.conf"));

        Assert.Equal(shown, Assert.Single(Differences.Of(resolver.Resolve())).Value);
    }
}
