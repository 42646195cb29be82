using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Extensions.Tests;

/// <summary>The values of a subtree, which are built again after each change.</summary>
public class ConfigurationValuesTests
{
    [Theory]
    [InlineData("/config/Mail/Limit", "/config/mail/limit")]
    [InlineData("/config/mail/limit", "/config/Mail/Limit")]
    [InlineData("/config/Mail:Limit", "/config/Mail/Limit")]
    public void Of_two_znodes_with_one_key_the_latest_write_wins(string earlier, string later)
    {
        var tree = new SortedDictionary<string, CachedZnode>(StringComparer.Ordinal)
        {
            [earlier] = new([.. "100"u8], CreatedZxid: 2, ModifiedZxid: 2, Version: 0),
            [later] = new([.. "5"u8], CreatedZxid: 1, ModifiedZxid: 3, Version: 1),
        };

        Assert.Equal("5", Assert.Single(ConfigurationValues.OfSubtree("/config", tree)).Value);
    }

    [Fact]
    public void A_key_costs_little_more_than_its_name_and_value()
    {
        const int keys = 10_000;
        var tree = Enumerable.Range(0, keys).ToDictionary(
            static n => $"/config/app/tenant-{n}/Limit", static _ => new CachedZnode([.. "100"u8], 1, 1, 0));
        Assert.Equal("100", ConfigurationValues.OfSubtree("/config/app", tree)["tenant-7:limit"]);

        var before = GC.GetAllocatedBytesForCurrentThread();
        var values = ConfigurationValues.OfSubtree("/config/app", tree);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, keys * 300);
        Assert.Equal(keys, values.Count);
    }
}
