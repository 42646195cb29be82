using Akka.Zab.Server.Cli.Locks;

namespace Akka.Zab.Server.Tests.Znodes;

public sealed class ProcessTableTests
{
    [Fact]
    public void A_subtree_has_parents_first_and_no_child_of_an_earlier_process_with_the_same_pid()
    {
        ProcessEntry[] table = [new(new(5, 300), 20), new(new(20, 200), 10), new(new(30, 150), 20), new(new(40, 400), 1)];
        Assert.Equal([20, 5], ProcessTable.Subtrees(table, entry => entry.ParentPid == 10).Select(id => id.Pid));
    }

    [Fact]
    public void The_name_of_a_process_is_not_taken_for_its_fields() => Assert.Equal(
        new ProcessEntry(new(7, 999), 42),
        ProcessTable.ParseStat(7, "7 (a) S 1 (b) S 42 7 7 0 -1 4194304 0 0 0 0 0 0 0 0 20 0 1 0 999 0 0\n"));

    [ToolFact("/proc/self/stat")]
    [Trait("Tier", "System")]
    public async Task A_reused_pid_is_not_signalled()
    {
        using var child = new Command("sleep", "60").Start();
        var id = ProcessTable.Read().Single(entry => entry.Id.Pid == child.Id).Id;
        ProcessTable.Signal(id with { StartTime = id.StartTime - 1 }, Libc.SIGKILL);
        ProcessTable.Signal(id, Libc.SIGTERM);
        await child.WaitForExitAsync();
        Assert.Equal(128 + Libc.SIGTERM, child.ExitCode);
    }
}
