namespace Akka.Zab.Compatibility.Tests.Clients;

/// <summary>Clients that know nothing of Akka: kazoo and zkCli.sh.</summary>
[Trait("Tier", "System")]
public abstract class KazooAndZkCliTests(ScenarioRunner runner)
{
    private const string Python = "/usr/bin/python3";
    private const string Kazoo = "/usr/lib/python3/dist-packages/kazoo/client.py";
    private const string ZkCli = "/usr/share/zookeeper/bin/zkCli.sh";

    private const string KazooScenario = """
        import json, os, sys, threading
        from kazoo.client import KazooClient
        from kazoo.exceptions import NodeExistsError, NoNodeError, BadVersionError, NotEmptyError, InvalidACLError
        from kazoo.exceptions import NoAuthError
        from kazoo.security import make_acl, make_digest_acl
        from kazoo.recipe.watchers import DataWatch, ChildrenWatch

        def raises(kind, call, *arguments, **named):
            try: call(*arguments, **named)
            except kind: return
            raise AssertionError("%s was not raised" % kind)

        options = json.loads(os.environ.get("KAZOO_OPTIONS", "{}"))
        zk = KazooClient(hosts=sys.argv[1], timeout=10, **options); zk.start()
        assert zk.command(b"ruok") == "imok"
        zk.ensure_path("/scenario/deep")
        assert zk.create("/scenario/a", b"1") == "/scenario/a"
        assert zk.create("/scenario/a2", b"1", include_data=True)[1].version == 0
        raises(NodeExistsError, zk.create, "/scenario/a", b"1")
        raises(NoNodeError, zk.create, "/scenario/no/where", b"1")
        raises(NotEmptyError, zk.delete, "/scenario")
        data, stat = zk.get("/scenario/a"); assert data == b"1" and stat.version == 0 and stat.dataLength == 1
        assert zk.set("/scenario/a", b"22").version == 1
        raises(BadVersionError, zk.set, "/scenario/a", b"x", version=7)
        assert zk.exists("/scenario/none") is None
        assert sorted(zk.get_children("/scenario")) == ["a", "a2", "deep"]
        children, stat = zk.get_children("/scenario", include_data=True); assert stat.numChildren == 3
        assert zk.create("/scenario/s-", sequence=True) == "/scenario/s-0000000003"
        assert zk.create("/scenario/e", ephemeral=True) and zk.exists("/scenario/e").ephemeralOwner == zk.client_id[0]
        assert zk.sync("/scenario") == "/scenario"
        assert zk.create("/scenario/null", b"") and zk.get("/scenario/null")[0] == b""

        t = zk.transaction()
        t.create("/scenario/t", b"t"); t.check("/scenario/a", 1); t.set_data("/scenario/a", b"3"); t.delete("/scenario/a2")
        result = t.commit(); assert result[0] == "/scenario/t" and result[2].version == 2 and result[3] is True, result
        t = zk.transaction(); t.create("/scenario/u"); t.delete("/scenario/none"); t.set_data("/scenario/a", b"9")
        result = t.commit(); assert isinstance(result[1], NoNodeError), result
        assert zk.exists("/scenario/u") is None and zk.get("/scenario/a")[0] == b"3"

        other = KazooClient(hosts=sys.argv[1], timeout=10, **options); other.start()
        heard, done = [], threading.Event()
        def on(event): heard.append((event.type, event.path)); done.set()
        zk.get("/scenario/a", watch=on); other.sync("/scenario"); other.set("/scenario/a", b"4")
        assert done.wait(10) and heard == [("CHANGED", "/scenario/a")], heard
        done.clear(); zk.exists("/scenario/later", watch=on); other.create("/scenario/later")
        assert done.wait(10) and heard[-1] == ("CREATED", "/scenario/later"), heard
        done.clear(); zk.get_children("/scenario", watch=on); other.delete("/scenario/later")
        assert done.wait(10) and heard[-1] == ("CHILD", "/scenario"), heard

        lock = zk.Lock("/scenario/lock", "me")
        with lock: assert lock.contenders() == ["me"]
        counter = zk.Counter("/scenario/counter"); counter += 5; assert counter.value == 5
        zk.add_auth("digest", "bob:secret")
        bobs = make_digest_acl("bob", "secret", all=True)
        zk.create("/scenario/mine", b"m", acl=[bobs])
        other.sync("/scenario")
        raises(NoAuthError, other.get, "/scenario/mine"); raises(NoAuthError, other.exists, "/scenario/mine")
        raises(NoAuthError, other.set, "/scenario/mine", b"x"); raises(NoAuthError, other.create, "/scenario/mine/c")
        raises(NoAuthError, other.get_acls, "/scenario/mine")
        assert zk.get_acls("/scenario/mine")[0] == [bobs]
        assert zk.set_acls("/scenario/mine", [bobs, make_acl("world", "anyone", read=True)]).aversion == 1
        other.sync("/scenario"); assert other.get("/scenario/mine")[0] == b"m" and other.get_acls("/scenario/mine")[0][0].id.id == "bob:x"
        raises(BadVersionError, zk.set_acls, "/scenario/mine", [bobs], version=0)
        own = [make_acl("auth", "", all=True)]
        if options.get("use_ssl"):
            other.set_acls("/scenario/a", own)
            assert other.get_acls("/scenario/a")[0] == [make_acl("x509", "CN=orders", all=True)]
        else: raises(InvalidACLError, other.set_acls, "/scenario/a", own)
        raises(InvalidACLError, zk.create, "/scenario/bad", acl=[make_acl("ip", "nowhere", all=True)])
        zk.create("/scenario/here", acl=[make_acl("ip", "127.0.0.0/8", all=True)])
        other.sync("/scenario"); assert other.get("/scenario/here")
        zk.stop(); zk.close()
        other.sync("/scenario"); assert other.exists("/scenario/e") is None
        other.delete("/scenario", recursive=True); assert not other.exists("/scenario")
        other.stop(); print("scenario done")
        """;

    [ToolFact(Python, Kazoo)]
    public Task Kazoo_completes_its_scenario() => runner.RunAsync(Python, "-c", KazooScenario, ScenarioRunner.Hosts);

    [ToolFact(ZkCli)]
    public async Task ZkCli_completes_its_scenario()
    {
        // The Java client applies no chroot to getEphemerals.
        var commands = $"""
            create /cli first
            create -e /cli/e ephemeral
            create -s /cli/s- sequential
            set /cli second
            get -s /cli
            ls /cli
            ls -s /cli
            stat /cli/e
            get -w /cli
            set /cli third
            sync /cli
            delete /cli/s-0000000001
            delete /cli
            deleteall /cli
            create -c /box
            delete /box
            addWatch -m PERSISTENT_RECURSIVE /tree
            create /tree
            create /tree/a
            create -e /tree/a/e
            getAllChildrenNumber /tree
            getEphemerals {runner.Chroot}/tree
            removewatches /tree -a
            addauth digest bob:pw
            whoami
            setAcl /tree auth::cdrwa
            getAcl -s /tree
            ls -R /tree
            deleteall /tree
            ls /
            quit

            """;
        // A command that is queued during a failed connection attempt fails, and zkCli does not retry it.
        var zkCli = await runner.CommandAsync(ZkCli, "-waitforconnection", "-server", ScenarioRunner.Hosts);
        var (exitCode, output) = await zkCli.RunAsync(Hang.Limit, commands);
        Assert.Equal(0, exitCode);
        foreach (var expected in (string[])[
            "Created /cli\n", "Created /cli/e\n", "Created /cli/s-0000000001\n",
            "second", "dataVersion = 1", "[e, s-0000000001]", "numChildren = 2",
            "NodeDataChanged path:/cli",
            "Created /box\n", "type:NodeCreated path:/tree/a/e", $"[{runner.Chroot}/tree/a/e]",
            "digest: bob", "'digest,'bob:ikIaKsbtGweaHnb/jKn7OHqbunM=",
            ": cdrwa", "aclVersion = 1", "/tree/a/e\n",
            "Sync is OK", "Node not empty: /cli", runner.Chroot == "" ? "[zookeeper]" : "[]"])
            Assert.True(output.Contains(expected), $"\"{expected}\" is missing in:\n{output}");
    }

    internal static Task<(int ExitCode, string Output)> RunAsync(string program, string? input, params string[] arguments) =>
        new Command([program, .. arguments]).RunAsync(Hang.Limit, input);

    public sealed class OnZabDev(DevScenarioRunner runner)
        : KazooAndZkCliTests(runner), IClassFixture<DevScenarioRunner>;

    public sealed class OnZabInit(SecuredScenarioRunner runner)
        : KazooAndZkCliTests(runner), IClassFixture<SecuredScenarioRunner>;
}
