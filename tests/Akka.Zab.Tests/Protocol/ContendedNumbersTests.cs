using Akka.Zab.Client;
using Akka.Zab.Protocol;
using Akka.Zab.Tests.Tree;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Protocol;

/// <summary>When the leader makes adds compete with a compare-and-set on equal terms.</summary>
public sealed class ContendedNumbersTests
{
    private static readonly byte[] One = "1"u8.ToArray();
    private static readonly SetData Stale = new("/n", One, Version: 99);

    private readonly Proposer _proposer = new(ZnodeTree.Empty, epoch: 1);
    private long _time = 1_000_000;

    public ContendedNumbersTests()
    {
        foreach (var path in (string[])["/n", "/other"])
            Send(new Multi([new Create(path, null, Acl.Open), new SetData(path, One)]));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void After_a_failed_compare_and_set_adds_need_a_version_for_a_while(bool isMulti)
    {
        Send(isMulti ? new Multi([new Check("/other"), new Check("/n", 99)]) : Stale);
        _time += ContendedNumbers.PeriodMs - 1;

        Assert.Equal(ZabError.BadVersion, Send(new AddToNumber("/n", 1)));
        Assert.Equal(ZabError.Ok, Send(new AddToNumber("/n", 1, Version: 1)));
        Assert.Equal(ZabError.Ok, Send(new AddToNumber("/other", 1)));
        _time++;
        Assert.Equal(ZabError.Ok, Send(new AddToNumber("/n", 1)));
    }

    [Fact]
    public void The_conflicts_of_counters_themselves_do_not_slow_them()
    {
        Assert.Equal(ZabError.BadVersion, Send(new AddToNumber("/n", 1, Version: 99)));
        Assert.Equal(ZabError.BadVersion, Send(Stale with { Version = 0 }));

        Assert.Equal(ZabError.Ok, Send(new AddToNumber("/n", 1)));
    }

    [Fact]
    public void A_clock_that_steps_back_does_not_prolong_the_period()
    {
        Send(Stale);
        _time -= ContendedNumbers.PeriodMs;

        Assert.Equal(ZabError.Ok, Send(new AddToNumber("/n", 1)));
    }

    [Fact]
    public void Only_recent_conflicts_on_numbers_take_memory()
    {
        var (tree, contended) = (new Edits(), new ContendedNumbers());
        for (var i = 0; i < 10; i++)
        {
            foreach (var (path, data) in ((string, byte[])[])[($"/number{i}", One), ($"/text{i}", "x"u8.ToArray())])
            {
                tree.Create(path, data: data);
                var conflict = new ErrorReply(ZabError.BadVersion);
                contended.Note(tree.Edit, Stale with { Path = path }, conflict, i * ContendedNumbers.PeriodMs);
            }
        }

        Assert.Equal(1, contended.Count);
    }

    private ZabError Send(WriteRequest write)
    {
        _proposer.Validate(new OriginWrite(1, 1, 1, write, Local: true), _time, out var answer);
        return (answer as ErrorReply)?.Error ?? (answer as MultiReply)?.Error ?? ZabError.Ok;
    }
}
