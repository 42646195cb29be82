using Akka.Actor;

namespace Akka.Zab.Client.Leadership;

/// <summary>One node's view of a <see cref="ZabSingleton"/>. It decides to which leader a proxy may send.</summary>
/// <param name="Name">The singleton's name.</param>
/// <param name="Path">The election's znode.</param>
/// <param name="Self">This node's address, which has no host without Akka.Remote.</param>
/// <param name="IsMember">True for a member of this node's cluster; null without a cluster.</param>
internal sealed record SingletonNode(string Name, string Path, Address Self, Func<Address, bool>? IsMember)
{
    private const string NeedsRemoting = "Every node needs Akka.Remote, with the same protocol.";

    public string ManagerName => $"zab-singleton-{Uri.EscapeDataString(Name)}";

    public string ProxyName => $"zab-proxy-{Uri.EscapeDataString(Name)}";

    /// <summary>This node's id in the election: the remote path of its manager.</summary>
    public string CandidateId => $"{Self}/user/{ManagerName}";

    public bool HasJoined => IsMember?.Invoke(Self) != false;

    /// <summary>Returns the manager that a candidate's id names; null if it is no manager of this singleton.</summary>
    public ActorPath? ManagerOf(string id) =>
        ActorPath.TryParse(id, out var manager) && manager.Elements is ["user", var name] && name == ManagerName
            ? manager
            : null;

    /// <summary>Returns why a proxy must not send to the leader; null if it may.</summary>
    /// <param name="leader">The leader's id; null if there is no candidate.</param>
    public string? FindObstacle(string? leader)
    {
        if (!HasJoined) return $"This node, {Self}, is no member of an Akka cluster yet. Check its seed nodes.";
        if (leader is null) return "No node is a candidate now. Check that one runs, and that its instance can start.";
        if (ManagerOf(leader)?.Address is not { } node)
        {
            return $"The leader \"{leader}\" is no candidate of this singleton. If it does the same work, keep the "
                + "path and stop that leader. Only unrelated work needs a path of its own.";
        }
        if (node.Protocol != Self.Protocol) return $"The leader is {node}, and this node is {Self}. {NeedsRemoting}";
        return IsMember?.Invoke(node) == false
            ? $"The leader {node} is no member of this node's Akka cluster. Stop it, or let it join."
            : null;
    }

    /// <summary>Explains why no instance has answered.</summary>
    /// <inheritdoc cref="FindObstacle"/>
    public string ExplainSilence(string? leader) => FindObstacle(leader) ?? (Self.HasLocalScope
        ? $"The leader is another process, or its instance cannot start. {NeedsRemoting}"
        : $"The leader {leader} does not answer. Unless it is handing over, check the connection to it, and read "
            + "its log.");
}
