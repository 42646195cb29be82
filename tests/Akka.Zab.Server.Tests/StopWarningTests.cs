using Akka.Zab.Server.Host;

namespace Akka.Zab.Server.Tests;

public sealed class StopWarningTests
{
    [Fact]
    public void A_stop_that_times_out_names_a_tail_that_it_leaves()
    {
        using var folder = new TestFolder();
        using var journal = new TailedJournal(folder);
        using var signal = new StopSignal { Journal = TailedJournal.DatabaseIn(folder) };
        Assert.DoesNotContain("tail", signal.TimeoutWarning());

        journal.Write([1]);

        Assert.Contains($"The tail of {signal.Journal} stays in its own files", signal.TimeoutWarning());
    }
}
