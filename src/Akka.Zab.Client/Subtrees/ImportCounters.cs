using System.Globalization;
using Akka.Zab.Client.Restoring;

namespace Akka.Zab.Client.Subtrees;

/// <summary>
/// Decides the counters of an import from those in the file, the names of the children, and the znodes that the
/// destination's history has seen deleted.
/// </summary>
internal sealed class ImportCounters
{
    private const int Digits = 10;

    private readonly Dictionary<string, Counters> _deleted = [];
    private readonly Dictionary<string, (string First, int Count)> _behind = [];
    private readonly Stack<Parent> _open = new();
    private bool _lacksHistory;

    /// <summary>One sentence for each cause by which sequence numbers may be repeated.</summary>
    public IEnumerable<string> Warnings => _behind.Select(static pair =>
        $"Sequence numbers may be handed out again below {pair.Value.First}"
        + $"{(pair.Value.Count > 1 ? $" and {pair.Value.Count - 1} more" : "")}, because {pair.Key}.");

    public Counters Of(string path, ImportDecision decision) =>
        _deleted.GetValueOrDefault(path).Max(new Counters(0, 0, decision.Sequence));

    /// <summary>Reads the history of the paths, which are within a root.</summary>
    public async Task ReadAsync(
        ZabClient client, string root, IEnumerable<string> paths, CancellationToken cancellationToken)
    {
        // Hash codes take less memory than paths, and a collision only keeps an unused entry.
        var hashes = new Lazy<HashSet<int>>(() => [.. paths.Select(StringComparer.Ordinal.GetHashCode)]);
        try
        {
            await Counters.ReadAsync(
                    client, new HistoryQuery(HistoryQueryKind.Deleted, root, [null]),
                    path => hashes.Value.Contains(StringComparer.Ordinal.GetHashCode(path)), _deleted,
                    cancellationToken)
                .ConfigureAwait(false);
        }
        catch (ZabException e) when (e is HistoryUnavailableException or NoAuthException or ThrottledException)
        {
            _lacksHistory = true;
        }
    }

    /// <summary>Takes the steps in depth-first order, and returns the decisions whose subtrees are complete.</summary>
    /// <param name="index">The position of the step in the export.</param>
    /// <param name="step">The next step; null after the last.</param>
    /// <param name="to">The servers and the client.</param>
    public List<(int Index, ImportDecision Decision)> Add(int index, ImportStep? step, Destination to)
    {
        var complete = new List<(int, ImportDecision)>();
        Parent? parent;
        while (_open.TryPeek(out parent) && (step is null || !ZnodePath.IsWithin(step.Path, parent.Step.Path)))
            complete.Add((_open.Pop().Index, Complete(parent, to)));
        if (step is null) return complete;
        parent?.Add(step);
        _open.Push(new Parent(index, step));
        return complete;
    }

    private ImportDecision Complete(Parent parent, Destination to)
    {
        var (path, stated, decision) = (parent.Step.Path, parent.Step.Source.Sequence, parent.Step.Decision);
        decision = decision with { Sequence = stated > 0 ? stated : parent.Next, NewChildren = parent.NewChildren };
        var isNew = decision.Action == ImportAction.Create;
        if (!isNew && decision.Current is null) return decision;
        if (isNew && _lacksHistory && decision.Sequence > 0)
            Warn("the history cannot show which ones were handed out there after the export");
        var reached = (isNew ? 0L : Counters.SequenceOf(decision.Current!.Stat)) + parent.NewChildren;
        if (Of(path, decision).Sequence <= reached) return decision;

        if (!to.IsExtended) Warn("raising a counter needs Akka.Zab 0.4 on all servers");
        else if (!isNew && !to.Grants(decision.Current!.Acl, Permissions.Admin)) Warn("raising a counter needs ADMIN");
        else decision = decision with { Writes = decision.Writes | UndoActions.AdvanceCounter };
        if (to.IsExtended && stated == 0 && parent.Next > parent.Children && !_deleted.ContainsKey(path))
            Warn("the file lacks the counter, which is raised only past the imported names");
        return decision;

        void Warn(string cause) =>
            _behind[cause] = _behind.TryGetValue(cause, out var known) ? (known.First, known.Count + 1) : (path, 1);
    }

    private sealed record Parent(int Index, ImportStep Step)
    {
        public int Children { get; private set; }

        public int NewChildren { get; private set; }

        /// <summary>The number after the highest in a child's name.</summary>
        public int Next { get; private set; }

        public void Add(ImportStep child)
        {
            Children++;
            if (child.Action == ImportAction.Create) NewChildren++;
            // Without a leading zero, the digits are more likely a Unix time.
            if (child.Path.AsSpan(Math.Max(0, child.Path.Length - Digits)) is ['0', ..] digits
                && int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
            {
                Next = Math.Max(Next, number + 1);
            }
        }
    }
}
