using System.Net;
using Akka.Zab.Client;
using Akka.Zab.Client.Restoring;
using Akka.Zab.Client.Subtrees;
using Akka.Zab.Client.Transport;

namespace Akka.Zab.Tests.Undo;

/// <summary>Undo and an import to the same path restore an open ACL, despite <c>acl.inherit</c>.</summary>
public sealed class InheritedAclRestoreTests
{
    private static readonly Acl[] WithoutAdmin = [new(Permissions.All & ~Permissions.Admin, "world", "anyone")];

    [Fact, Trait("Tier", "System")]
    public async Task Open_znodes_return_through_leader_and_follower_without_ADMIN_on_the_parent()
    {
        await using var ensemble = await InMemoryEnsemble.StartAsync(3, "akka.zab.acl.inherit = on");
        foreach (var (index, server) in ensemble.ConnectionString.Split(',').Index())
        {
            await using var zab = await ZabClient.ConnectAsync(server);
            Assert.Contains("zk_acl_inherit\t1", await FourLetterClient.AskAsync(IPEndPoint.Parse(server), "mntr"));
            var root = $"/{index}";
            await zab.CreateAsync($"{root}/open/child", [], new CreateOptions { Parents = MissingParents.Create });
            await zab.SetAclAsync(root, WithoutAdmin);
            var then = HistoryPoint.FromZxid((await zab.SetDataAsync(root, [])).ModifiedZxid);
            using var export = await SubtreeExport.ReadAsync(zab, $"{root}/open");
            await zab.DeleteAsync($"{root}/open", recursive: true);

            await zab.ApplyUndoAsync(await zab.PlanUndoAsync($"{root}/open", then));
            await AssertAsync(Acl.Open, "open", "open/child");
            await zab.DeleteAsync($"{root}/open", recursive: true);
            await (await SubtreeImport.PlanAsync(zab, export)).ApplyAsync();
            await AssertAsync(Acl.Open, "open", "open/child");
            await (await SubtreeImport.PlanAsync(zab, export, $"{root}/missing/copy")).ApplyAsync();
            await AssertAsync(WithoutAdmin, "missing", "missing/copy", "missing/copy/child");

            async Task AssertAsync(IReadOnlyList<Acl> acl, params string[] paths)
            {
                foreach (var path in paths) Assert.Equal(acl, (await zab.GetAclAsync($"{root}/{path}")).Acl);
            }
        }
    }

    [Fact]
    public void A_znode_that_fills_a_request_is_opened_by_a_second_one()
    {
        var wanted = new PastZnode("/a/b", default) { Data = new byte[2000], Acl = Acl.Open };
        var limit = WireRequests.ExactSize(new Create(wanted.Path, wanted.Data, Acl.Open));
        var to = new Destination { IsExtended = true, RequestLimit = limit };

        var writes = RestoreTransactions.Of([new(wanted.Path, UndoActions.Create, null, wanted)], to).ToArray();

        Assert.Equal(2, TransactionPacker.RequireSizes(writes, to));
        Assert.Equal(Acl.Open, Assert.IsType<SetAcl>(writes[1]).Acl);
    }
}
