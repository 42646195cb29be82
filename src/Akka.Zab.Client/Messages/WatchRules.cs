namespace Akka.Zab.Client;

/// <summary>Which request sets which watch, and which event triggers it.</summary>
internal static class WatchRules
{
    /// <summary>The types that a watch can have.</summary>
    public static readonly WatchType[] Types =
        [WatchType.Data, WatchType.Children, WatchType.Persistent, WatchType.PersistentRecursive];

    public static WatchType TypeOf(AddWatchMode mode) =>
        mode == AddWatchMode.Persistent ? WatchType.Persistent : WatchType.PersistentRecursive;

    /// <summary>Returns the watch that a request asks for; null if there is none.</summary>
    public static WatchType? RequestedBy(Request request) => request switch
    {
        GetData { Watch: true } or Exists { Watch: true } => WatchType.Data,
        GetChildren { Watch: true } => WatchType.Children,
        AddWatch add => TypeOf(add.Mode),
        ResumeWatch resume => TypeOf(resume.Mode),
        _ => null,
    };

    /// <summary>Returns the watch that an answered request has set; null if there is none.</summary>
    public static WatchType? SetBy(Request request, Reply reply) =>
        (request, reply) is (_, not ErrorReply) or (Exists, ErrorReply { Error: ZabError.NoNode })
            ? RequestedBy(request)
            : null;

    /// <summary>True if an event triggers a watch on its path, or a recursive watch above it.</summary>
    public static bool Triggers(WatchEventType fired, WatchType type) => fired switch
    {
        WatchEventType.NodeCreated or WatchEventType.NodeDataChanged => type != WatchType.Children,
        WatchEventType.NodeChildrenChanged => type is WatchType.Children or WatchType.Persistent,
        _ => fired == WatchEventType.NodeDeleted,
    };
}
