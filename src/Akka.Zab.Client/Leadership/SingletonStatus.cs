namespace Akka.Zab.Client.Leadership;

/// <summary>Records what a <see cref="SingletonProxy"/> sees, and diagnoses the singleton from it.</summary>
internal sealed class SingletonStatus(SingletonNode node)
{
    /// <summary>How many heartbeats an instance must answer to count as one that works.</summary>
    public const int TrialHeartbeats = 2;

    /// <summary>How many instances in a row may be on trial. Two handovers can follow each other closely.</summary>
    public const int MaxTrials = 3;

    private const string Advice = "If a store refuses their fencing token because a new ensemble has replaced an old "
        + "one, stop the servers and run `zab begin`, which raises the tokens.";

    private long _token;
    private int _heartbeats, _trials;
    private bool _hasWorked;

    /// <summary>The leader's id; null if there is no candidate.</summary>
    public string? Leader { get; set; }

    public bool HasRead { get; set; }

    /// <summary>Why the election cannot be read at present.</summary>
    public Exception? ReadFailure { get; set; }

    /// <summary>Why the servers refuse this node's candidate at present.</summary>
    public string? Refusal { get; set; }

    /// <summary>True while the leader's instance has not recovered its events.</summary>
    public bool IsRecovering { get; set; }

    /// <summary>True if no instance has been ready for <see cref="SingletonProxy.SilenceLimit"/>.</summary>
    public bool IsUnavailable { get; set; }

    /// <summary>True once an instance on this node has ended in a way that made the candidate back off.</summary>
    public bool HasOwnFailure { get; set; }

    /// <summary>True while each new instance ends soon after its start.</summary>
    public bool KeepsEnding => _trials > MaxTrials;

    private bool HasBeenReady => _token != 0;

    /// <summary>Records that the instance of a term is ready.</summary>
    /// <param name="token">The term's fencing token.</param>
    /// <param name="isHeartbeat">True for the first answer to a heartbeat.</param>
    public void OnReady(long token, bool isHeartbeat)
    {
        IsRecovering = IsUnavailable = false;
        if (token != _token)
        {
            _token = token;
            _heartbeats = 0;
            _trials++;
        }
        else if (isHeartbeat && ++_heartbeats >= TrialHeartbeats)
        {
            _trials = 0;
            _hasWorked = true;
        }
    }

    public SingletonHealth Diagnose() => DiagnoseAccess() ?? DiagnoseOwnInstance() ?? new(DescribeSingleton());

    private SingletonHealth? DiagnoseAccess()
    {
        var unreadable = $"This node cannot read the election {node.Path}";
        if (Refusal is not null)
            return new($"This node cannot be a candidate in {node.Path}: {Refusal}", SingletonFault.ThisNode);
        if (ReadFailure is NoAuthException) return new($"{unreadable}: {ReadFailure.Message}", SingletonFault.ThisNode);
        if (!IsUnavailable) return null;
        // A node that has never had an answer may have the wrong address, and its rollout must stop.
        var fault = HasRead ? SingletonFault.Servers : SingletonFault.ThisNode;
        if (ReadFailure is not null) return new($"{unreadable}: {ReadFailure.Message}", fault);
        return HasRead ? null : new(
            $"{unreadable}: no server has answered. Check that the servers run, and that the client's settings name "
            + "them.", fault);
    }

    // Once an instance has worked, the cause is more likely a database that is down for all nodes.
    private SingletonHealth? DiagnoseOwnInstance()
    {
        if (HasOwnFailure && !_hasWorked)
        {
            return new(
                $"The instances of {node.Path} on this node have failed or stopped, and none has worked. Read this "
                + $"node's log. {Advice}", SingletonFault.ThisNode);
        }
        return IsRecovering && !HasBeenReady && Leader == node.CandidateId
            ? new(DescribeRecovery(), SingletonFault.ThisNode)
            : null;
    }

    private string? DescribeSingleton()
    {
        if (KeepsEnding)
            return $"The instances of {node.Path} keep ending soon after their start. Read their nodes' logs. {Advice}";
        if (IsRecovering && (IsUnavailable || !HasBeenReady)) return DescribeRecovery();
        if (IsUnavailable) return $"The singleton {node.Path} is unavailable. {node.ExplainSilence(Leader)}";
        return HasBeenReady ? null : $"The singleton {node.Path} has not answered yet.";
    }

    private string DescribeRecovery() =>
        $"The singleton {node.Path} has not recovered its events yet. If that lasts, check its journal, and read the "
        + $"log of {Leader}.";
}
