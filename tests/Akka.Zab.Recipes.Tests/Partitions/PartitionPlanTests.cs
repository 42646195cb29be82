using System.Text;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests.Partitions;

/// <summary>What happens to a departed worker's share. Each step reads the stored form, as a successor would.</summary>
public class PartitionPlanTests
{
    private const string Pod = "orders-5d9c7f4b86-x7k2p";

    private static readonly PartitionSettings Defaults = PartitionSettings.Create("/work", "a", 6);

    [Theory]
    [InlineData(Pod, true), InlineData("3f9a1c07be42", true)]
    [InlineData("a-deployment-whose-name-is-so-long-that-its-hash-is-cut-5dx7k2p", true)]
    [InlineData("orders-0", false), InlineData("eu-west1-node1", false), InlineData("DESKTOP-4F9K2", false)]
    public void Only_a_generated_names_share_is_lent_and_only_by_default(string name, bool isLent)
    {
        Assert.Equal(isLent ? 3 : 2, Running(Defaults));
        Assert.Equal(2, Running(Defaults with { GracePeriod = Defaults.GracePeriod }));

        int Running(PartitionSettings settings) =>
            Next(Start(name), 0, settings, "a", "b").Assignment.Shares["a"].Length;
    }

    [Fact]
    public void A_lent_share_returns_within_the_grace_period_and_is_then_forgotten()
    {
        var lent = Next(Start(Pod), 0, Defaults, "a", "b");
        Assert.Equal($"0 {Pod}\nlent 0-1 {Pod}\n", Encoding.UTF8.GetString(lent.Absences.ToBytes()));

        var back = Next(Next(lent, 14_000, Defaults, "a", "b"), 14_999, Defaults, "a", "b", Pod);
        Assert.Equal(Start(Pod).Assignment.ToBytes(), back.Assignment.ToBytes());
        Assert.Empty(back.Absences.ToBytes());
        Assert.Empty(Next(lent, 15_000, Defaults, "a", "b").Absences.ToBytes());
    }

    [Fact]
    public void A_share_that_was_lent_under_a_higher_count_is_cut()
    {
        var plan = Next(Start(Pod), 0, Defaults, "a", "b") with { Assignment = PartitionAssignment.Empty(1) };
        Assert.Equal([0], Next(plan, 1, Defaults, Pod).Assignment.Shares[Pod]);
    }

    private static PartitionPlan Start(string name) => new(
        PartitionAssignment.Parse(Encoding.UTF8.GetBytes($"partitions 6\n0-1 {name}\n2-3 a\n4-5 b\n"))!,
        WorkerAbsences.Parse(null));

    private static PartitionPlan Next(PartitionPlan plan, long now, PartitionSettings settings, params string[] live)
    {
        var (assignment, absences) = plan.Next(live.ToHashSet(), now, settings);
        return new(PartitionAssignment.Parse(assignment.ToBytes())!, WorkerAbsences.Parse(absences.ToBytes()));
    }
}
