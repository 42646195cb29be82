using Akka.Actor;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Actors;

/// <summary>
/// One immutable state of the subtree of a <see cref="Follow"/>. Successive states and their followers share the
/// unchanged znodes, so do not change the arrays. Messages are equal if their paths and data are, whatever the zxids.
/// </summary>
public sealed record FollowedState : INoSerializationVerificationNeeded
{
    private readonly SubtreeState _state;
    private readonly TaskCompletionSource _read = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Creates a state for a test, such as <c>new FollowedState("/price", ("/price", [5]))</c>.</summary>
    /// <param name="path">The followed path.</param>
    /// <param name="znodes">The absolute path and the data of each znode; none if the root is missing.</param>
    public FollowedState(string path, params (string Path, byte[]? Data)[] znodes)
        : this(path, SubtreeState.Empty.With(znodes.Select(
            static znode => (znode.Path, (CachedZnode?)new CachedZnode(MessageCopy.Of(znode.Data), 0, 0, 0)))))
    {
    }

    internal FollowedState(string path, SubtreeState state) => (Path, _state) = (path, state);

    /// <summary>The followed path.</summary>
    public string Path { get; }

    /// <summary>True if the followed znode exists.</summary>
    public bool Exists => State.Find(Path) is not null;

    /// <summary>The data of the followed znode; null if it is missing, or has null as its data.</summary>
    public byte[]? Data => State.Find(Path)?.Data;

    /// <summary>The followed znode and its descendants, by absolute path in ordinal order.</summary>
    public IReadOnlyDictionary<string, CachedZnode> Znodes => State.Znodes;

    /// <summary>
    /// The direct children in ordinal order, which for a group are its live members. Each enumeration visits the whole
    /// subtree. The recipes' own child <c>zab-keep</c> is left out.
    /// </summary>
    public IEnumerable<(string Name, byte[] Data)> Children
    {
        get
        {
            var prefix = Paths.Child(Path, "").Length;
            return Znodes.Where(znode => znode.Key.Length > prefix && znode.Key.IndexOf('/', prefix) < 0)
                .Select(znode => (Name: znode.Key[prefix..], Data: znode.Value.Data ?? []))
                .Where(static child => child.Name != LastingZnode.Keeper);
        }
    }

    /// <summary>Completes when the content is first read, which a stashed message's is not.</summary>
    internal Task WhenRead => _read.Task;

    private SubtreeState State
    {
        get
        {
            _read.TrySetResult();
            return _state;
        }
    }

    /// <summary>
    /// Returns the net changes: sets and deletions, then creations, each by path. Between states of one
    /// <see cref="Follow"/>, this costs as much as the changes, however large the subtree is.
    /// </summary>
    /// <param name="earlier">The state that the actor handled last; null to get all znodes as creations.</param>
    public IReadOnlyList<ZnodeChange> ChangesSince(FollowedState? earlier) =>
        State.ChangesSince(earlier?._state ?? SubtreeState.Empty);

    /// <summary>Compares the followed paths, and the paths and data of the znodes.</summary>
    /// <param name="other">The other message.</param>
    public bool Equals(FollowedState? other) => Path == other?.Path && Znodes.Count == other.Znodes.Count
        && Znodes.Zip(other.Znodes).All(static pair => pair.First.Key == pair.Second.Key
            && MessageValue.AreEqual(pair.First.Value.Data, pair.Second.Value.Data));

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Path, _state.Znodes.Count);

    /// <inheritdoc/>
    public override string ToString()
    {
        var znodes = _state.Znodes
            .Select(static znode => new MessageLine("Znode").Add(znode.Key, "Path").Add(znode.Value.Data, "Data"));
        return new MessageLine(nameof(FollowedState)).Add(Path).Add<MessageLine>([.. znodes], "Znodes").ToString();
    }
}
