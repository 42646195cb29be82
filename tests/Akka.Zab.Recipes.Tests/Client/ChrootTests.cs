using Akka.Zab.Client;

namespace Akka.Zab.Recipes.Tests;

/// <summary>A chroot ends at a slash, so znodes whose names only begin like it are outside.</summary>
public sealed class ChrootTests(Ensembles ensembles) : TestsOfEnsembles(ensembles)
{
    [Theory, MemberData(nameof(All))]
    public async Task A_sequential_znode_at_the_root_is_a_child_of_the_chroot(Via via)
    {
        var zab = await Client(via);

        var alone = await zab.CreateAsync("/", [], CreateMode.PersistentSequential);
        var inMulti = await zab.MultiAsync([new Create("/", [], zab.DefaultAcl, CreateMode.EphemeralSequential)]);

        Assert.Equal(["/0000000000", "/0000000001"], [alone.Path, ((CreatedReply)inMulti[0]).Path]);
        Assert.Equal(2, (await zab.GetChildrenAsync("/")).Names.Count);
    }

    [Fact]
    public void Paths_beside_the_chroot_keep_their_names_and_are_not_listed()
    {
        var chroot = Chroot.At("/zoo")!;

        var listed = (PathsReply)chroot.OutOf(new PathsReply(["/zoo", "/zoo/a", "/zoo2/b"]));

        Assert.Equal(["/", "/a"], listed.Paths);
        Assert.Equal("/zookeeper/config", chroot.OutOf("/zookeeper/config"));
    }
}
