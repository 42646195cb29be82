using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Client.Subtrees;

namespace Akka.Zab.Recipes.Tests;

/// <summary>The default ACL keeps other clients out. Every other test here needs it for <c>acl.deny-open</c>.</summary>
public class DefaultAclTests(Ensembles ensembles) : TestsOfEnsembles(ensembles)
{
    [Theory, MemberData(nameof(Ensembles.OverTheWire), MemberType = typeof(Ensembles))]
    public async Task A_client_without_the_login_cannot_use_the_znodes_of_recipes_or_missing_parents(Via via)
    {
        var other = await Client(via);
        await using var zab = await ZabClient.ConnectAsync(
            Ensembles.Address(via) + Root, new ZabClientOptions { Sasl = Ensembles.Login, DefaultAcl = Acl.Creator });
        await new ZabQueue(zab, "/app/queue").EnqueueAsync([1]);
        await new ZabCounter(zab, "/app/counter").AddAsync(1);
        await using var hold = await new ZabMutex(zab, "/app/lock").AcquireAsync(Patient);
        using var export = await SubtreeExport.ReadAsync(zab, "/app/counter");
        await (await SubtreeImport.PlanAsync(zab, export, "/missing/copy")).ApplyAsync();
        var item = Assert.Single((await zab.GetChildrenAsync("/app/queue/items")).Names);
        var node = Assert.Single((await zab.GetChildrenAsync("/app/lock")).Names);

        await Assert.ThrowsAsync<NoAuthException>(() => other.DeleteAsync($"/app/lock/{node}"));
        foreach (var path in (string[])["/app", "/app/counter", $"/app/queue/items/{item}", "/missing"])
            await Assert.ThrowsAsync<NoAuthException>(() => other.GetDataAsync(path));
    }

    [Fact]
    public async Task Applications_share_the_default_parents_below_an_open_root_only()
    {
        await using var ensemble = await InMemoryEnsemble.StartAsync();
        var anonymous = await ensemble.ConnectAsync();
        Acl[] closed = [new(Permissions.Create | Permissions.Read, "world", "anyone")];
        await anonymous.CreateAsync("/closed", [], acl: closed);
        foreach (var (name, chroot) in ((string, string)[])[("orders", ""), ("billing", ""), ("audit", "/closed")])
        {
            var zab = await ensemble.ConnectAsync(new ZabClientOptions { DefaultAcl = Acl.Creator, Chroot = chroot });
            await zab.AddAuthAsync("digest", Encoding.UTF8.GetBytes($"{name}:secret"));
            await new ZabServiceRegistry(zab, "/services").RegisterAsync(name, new("one", new Uri("http://h:80")));
            var hold = await new ZabMutex(zab, $"/locks/{name}").AcquireAsync(Patient);
            var provided = await new ZabMutex(zab, $"/locks/mutex/{name}").AcquireAsync(Patient);

            foreach (var path in (string[])[hold.Path, provided.Path, $"/services/{name}/one"])
                await Assert.ThrowsAsync<NoAuthException>(() => anonymous.DeleteAsync(chroot + path));
        }
        await Assert.ThrowsAsync<NoAuthException>(() => anonymous.GetChildrenAsync("/closed/services"));
    }

    [Fact]
    public async Task An_unusable_default_is_an_error()
    {
        var address = Ensembles.Address(Via.Wire) + await RootAsync(Via.Wire);
        await Assert.ThrowsAsync<ArgumentException>(() => ZabClient.ConnectAsync(address, new() { DefaultAcl = [] }));
        await using var anonymous = await ZabClient.ConnectAsync(address, new() { DefaultAcl = Acl.Creator });
        await Assert.ThrowsAsync<InvalidAclException>(() => new ZabMutex(anonymous, "/lock").AcquireAsync(Patient));
    }
}
