namespace Akka.Zab.Client;

/// <summary>The scope of a persistent watch. The values are ZooKeeper's.</summary>
public enum AddWatchMode
{
    /// <summary>The znode, its data, and its list of children.</summary>
    Persistent = 0,

    /// <summary>
    /// The znode and all its descendants. Reports the creation and deletion of each child instead of changes to the
    /// list of children.
    /// </summary>
    PersistentRecursive = 1,
}

/// <summary>Selects watches on a path. The values are ZooKeeper's.</summary>
public enum WatchType
{
    /// <summary>The one-shot watch on the list of children.</summary>
    Children = 1,

    /// <summary>The one-shot watch on the data.</summary>
    Data = 2,

    /// <summary>Every watch on the path.</summary>
    Any = 3,

    /// <summary>The watch of <see cref="AddWatchMode.Persistent"/>.</summary>
    Persistent = 4,

    /// <summary>The watch of <see cref="AddWatchMode.PersistentRecursive"/>.</summary>
    PersistentRecursive = 5,
}
