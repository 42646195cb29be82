using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Extensions.Tests;

/// <summary>The cost of the values of a subtree, which are built again after each change.</summary>
public class ConfigurationValuesTests
{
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
