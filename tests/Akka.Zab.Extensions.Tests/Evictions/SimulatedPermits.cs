using Akka.Zab.Hosting;

namespace Akka.Zab.Extensions.Tests.Evictions;

/// <summary>One of the <see cref="PermitRules"/>.</summary>
internal delegate Task<bool> PermitRule(Func<Task<bool>> hasPermit, Func<Task<bool>> hasRecord);

/// <summary>
/// The permits of a <see cref="SimulatedCluster"/>. The real rules decide, and any time may pass between their reads.
/// Each node waits for a hold of the next one.
/// </summary>
internal sealed class SimulatedPermits(int count, Random random)
{
    private const int Timeout = 6;

    private readonly Node[] _nodes = [.. Enumerable.Range(0, count).Select(static _ => new Node())];

    public PermitRule MayWork { get; set; } = PermitRules.MayWorkAsync;

    public PermitRule HasForfeited { get; set; } = PermitRules.HasForfeitedAsync;

    /// <summary>The nodes whose holds another node has deleted.</summary>
    public SortedSet<int> Freed { get; } = [];

    /// <summary>True if a node's actors could ever take a message after that.</summary>
    public bool HasOverlap { get; private set; }

    /// <summary>Returns a rule with the opposite order of reads.</summary>
    public static PermitRule Reversed(PermitRule rule) => (hasPermit, hasRecord) =>
        rule(async () => !await hasRecord(), async () => !await hasPermit());

    public bool Exists(int node) => _nodes[node].HasPermit;

    /// <summary>Advances the time by one second.</summary>
    /// <param name="isConnected">True if a node's requests reach a quorum.</param>
    /// <param name="hasQuorum">False if no session can expire.</param>
    /// <param name="evicted">The nodes that have a record.</param>
    public void Step(Func<int, bool> isConnected, bool hasQuorum, IReadOnlySet<int> evicted)
    {
        foreach (var (id, node) in _nodes.Index())
        {
            node.Silence = isConnected(id) ? 0 : node.Silence + 1;
            node.Age = isConnected(id) || !hasQuorum ? 0 : node.Age + 1;
            node.Works &= node.Silence < Timeout;
            node.HasPermit &= node.Age < Timeout;
            if (!isConnected(id)) continue;
            node.HasPermit |= random.Next(2) == 0;
            if (!node.Works) node.Works = node.Own.Step(MayWork, node.HasPermit, evicted.Contains(id), random);
            var holder = (id + 1) % count;
            if (node.Waiter.Step(HasForfeited, Exists(holder), evicted.Contains(holder), random)) Freed.Add(holder);
        }
        HasOverlap |= Freed.Any(id => _nodes[id].Works);
    }

    private sealed class Node
    {
        public bool HasPermit { get; set; } = true;

        public bool Works { get; set; } = true;

        /// <summary>The seconds since the last renewal, by the node's clock.</summary>
        public int Silence { get; set; }

        /// <summary>The same by the leader's clock, which starts again after an outage.</summary>
        public int Age { get; set; }

        public SlowCheck Own { get; } = new();

        public SlowCheck Waiter { get; } = new();
    }

    /// <summary>Repeats a rule with at most one read in each step, by replaying the answers so far.</summary>
    private sealed class SlowCheck
    {
        private readonly List<bool> _answers = [];
        private int _pause;

        /// <summary>Returns true if the rule has just ended with true.</summary>
        public bool Step(PermitRule rule, bool hasPermit, bool hasRecord, Random random)
        {
            if (_pause-- > 0) return false;
            _pause = random.Next(4) == 0 ? random.Next(20) : 0;
            var (next, known) = (0, _answers.Count);
            var result = rule(() => ReadAsync(hasPermit), () => ReadAsync(hasRecord));
            if (result.IsCompleted) _answers.Clear();
            return result is { IsCompleted: true, Result: true };

            Task<bool> ReadAsync(bool value)
            {
                if (next > known) return new TaskCompletionSource<bool>().Task;
                if (next == known) _answers.Add(value);
                return Task.FromResult(_answers[next++]);
            }
        }
    }
}
