namespace Akka.Zab.Client.Tests;

public class WatchRulesTests
{
    [Theory]
    [InlineData(WatchEventType.NodeCreated, "Data Persistent PersistentRecursive")]
    [InlineData(WatchEventType.NodeDataChanged, "Data Persistent PersistentRecursive")]
    [InlineData(WatchEventType.NodeDeleted, "Data Children Persistent PersistentRecursive")]
    [InlineData(WatchEventType.NodeChildrenChanged, "Children Persistent")]
    public void An_event_triggers_the_same_watches_as_in_ZooKeeper(WatchEventType fired, string types) =>
        Assert.Equal(types, string.Join(' ', WatchRules.Types.Where(type => WatchRules.Triggers(fired, type))));

    [Fact]
    public void Only_exists_sets_a_watch_on_a_missing_znode()
    {
        var missing = new ErrorReply(ZabError.NoNode);

        Assert.Equal(WatchType.Data, WatchRules.SetBy(new Exists("/a", Watch: true), missing));
        Assert.Null(WatchRules.SetBy(new Exists("/a", Watch: true), new ErrorReply(ZabError.NoAuth)));
        Assert.Null(WatchRules.SetBy(new GetData("/a", Watch: true), missing));
    }
}
