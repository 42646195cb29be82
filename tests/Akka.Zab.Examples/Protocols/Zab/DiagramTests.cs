using System.Text.RegularExpressions;

namespace Akka.Zab.Examples.Protocols.Zab;

/// <summary>The sequence diagrams of the manual show what real peers send.</summary>
public sealed class DiagramTests : IDisposable
{
    private readonly WiredPeers _peers = new();
    private readonly List<string> _trace = [];

    public void Dispose() => _peers.Dispose();

    [Fact]
    public void The_diagram_of_a_write_is_a_real_run()
    {
        _peers.Print = _trace.Add;
        _peers.Create(1, "/a");
        _peers.Deliver();

        AssertDiagram(0, _trace);
    }

    [Fact]
    public void The_diagram_of_a_failover_is_a_real_run()
    {
        _peers.Create(1, "/a");
        _peers.Deliver();
        _peers.Create(3, "/b");
        _peers.Deliver(lostTo: 2);

        _peers.Print = _trace.Add;
        _peers.Crash(3);
        _peers.Deliver();

        // The diagram leaves out the votes that arrive after the election.
        var elected = _trace.FindIndex(line => line.Contains("FOLLOWERINFO"));
        AssertDiagram(1, _trace.Where((line, i) => i < elected || !line.Contains("VOTE")));
    }

    private static void AssertDiagram(int index, IEnumerable<string> trace)
    {
        var page = File.ReadAllText(Path.Combine(Repository.Folder, "src", "docs", "concepts", "zab.md"));
        var diagram = page.Split("sequenceDiagram")[index + 1].Split("```")[0];
        var arrows = Regex.Matches(diagram, @"S?(\w+)->>S?(\w+)(: [^\r\n]+)")
            .Select(arrow => arrow.Result("  $1 -> $2$3"));

        Assert.Equal(trace.Where(line => line.Contains(" -> ")), arrows);
    }
}
