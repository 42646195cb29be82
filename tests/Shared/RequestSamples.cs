using Akka.Zab.Client;

namespace Akka.Zab.Testing;

/// <summary>One request of each kind that clients send, every field with a value that is not its default.</summary>
internal static class RequestSamples
{
    private static readonly Acl Entry = new(Permissions.Read, "ip", "10.0.0.0/8");

    public static IReadOnlyList<Request> All { get; } =
    [
        new Exists("/a", true), new GetData("/a", true), new GetChildren("/a", true), new GetChildrenPage("/a", "b", 3),
        new ResumeWatch("/a", AddWatchMode.PersistentRecursive, 4), new GetAcl("/a"),
        new SetWatches(3, ["/a"], ["/b", "/c"], ["/d"]) { Persistent = ["/e"], Recursive = ["/f"] },
        new AddWatch("/a", AddWatchMode.PersistentRecursive), new RemoveWatches("/a", WatchType.Data),
        new CheckWatches("/a", WatchType.Data), new GetEphemerals("/a"), new GetAllChildrenNumber("/a"),
        new MultiRead([new GetData("/a"), new GetChildren("/b")]),
        new Create("/a", [1], [Entry], CreateMode.PersistentSequentialWithTtl) { TimeToLiveMs = 5 }, new Delete("/a", 3),
        new SetData("/a", [1, 2, 3], 4), new SetAcl("/a", [Entry, Entry], 5), new Check("/a", 1),
        new Multi(
        [
            new Check("/a", 1), new Delete("/b"), new Create("/c", null, Acl.Open), new SetAcl("/a", [Entry], 2),
            new RaiseVersion("/a", 3, true), new CheckAccess("/a", Permissions.Write, 4), new CheckQuota("/a", 5, 6),
        ]),
        new Sync("/") { Confirmed = true },
        new CloseSession(), new Ping(), new AddAuth("digest", [1]), new SaslLogin([1]), new WhoAmI(),
        new Refused(ZabError.Unimplemented), new Reconfigure("a", "b", "c", 4), new TransferLeadership(2),
        new CheckAbsent("/a"), new CheckUnchanged("/a", new Stat(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11), true),
        new RaiseSequence("/a", 7), new DeleteTree("/a") { UnchangedSince = 3 },
        new AddToNumber("/a", -5_000_000_000, 6),
    ];
}
