namespace Akka.Zab.Client;

/// <summary>The kind of znode to create. The values are ZooKeeper's create flags.</summary>
public enum CreateMode
{
    /// <summary>Stays until deleted.</summary>
    Persistent = 0,

    /// <summary>Deleted when the session that created it ends. Has no children.</summary>
    Ephemeral = 1,

    /// <summary>Persistent, with the parent's ten-digit counter appended to its name.</summary>
    PersistentSequential = 2,

    /// <summary>Ephemeral, with the parent's ten-digit counter appended to its name.</summary>
    EphemeralSequential = 3,

    /// <summary>Deleted by the ensemble some time after its last child was deleted.</summary>
    /// <remarks>Akka.Zab's servers keep it while it has data that was written after its creation.</remarks>
    Container = 4,

    /// <summary>Persistent, deleted by the ensemble when childless and not modified for its time to live.</summary>
    PersistentWithTtl = 5,

    /// <summary>As <see cref="PersistentWithTtl"/>, with the parent's counter appended to its name.</summary>
    PersistentSequentialWithTtl = 6,
}

/// <summary>Properties of a <see cref="CreateMode"/>.</summary>
public static class CreateModes
{
    /// <summary>
    /// A container with the parent's counter appended to its name. ZooKeeper makes one where the operation says container
    /// and the flags say sequential; no flag stands for it.
    /// </summary>
    internal const CreateMode SequentialContainer = (CreateMode)(-4);

    /// <summary>Whether it is deleted after its last child.</summary>
    internal static bool IsContainer(this CreateMode mode) => mode is CreateMode.Container or SequentialContainer;

    /// <summary>Whether the znode is deleted when its session ends.</summary>
    public static bool IsEphemeral(this CreateMode mode) =>
        mode is CreateMode.Ephemeral or CreateMode.EphemeralSequential;

    /// <summary>Whether the znode has a time to live.</summary>
    public static bool HasTimeToLive(this CreateMode mode) =>
        mode is CreateMode.PersistentWithTtl or CreateMode.PersistentSequentialWithTtl;

    /// <summary>Whether the parent's counter is appended to the name.</summary>
    public static bool IsSequential(this CreateMode mode) => mode
        is CreateMode.PersistentSequential or CreateMode.EphemeralSequential or CreateMode.PersistentSequentialWithTtl
        or SequentialContainer;
}
