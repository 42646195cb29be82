using Akka.Zab.Client;
using Akka.Zab.Server.Cli.Znodes;

namespace Akka.Zab.Server.Tests.Operation;

[Trait("Tier", "System")]
public sealed class CreateWithAclTests(SecuredServer server) : IClassFixture<SecuredServer>
{
    [Fact]
    public async Task A_secret_and_its_new_parents_are_never_open()
    {
        await server.CreateAsync("/app");

        var path = await server.RunAsync("ZAB_AUTH=bob:pw $ZAB create -p -s /app/a/b/key- secret --acl auth::cr");

        Assert.Equal("/app/a/b/key-0000000000", path);
        Assert.Equal(Acl.Open, (await server.Admin.GetAclAsync("/app")).Acl);
        foreach (var created in (string[])["/app/a", "/app/a/b", path])
        {
            var reply = await server.Admin.GetAclAsync(created);
            Assert.Equal(("digest", 0), (Assert.Single(reply.Acl).Scheme, reply.Stat.AclVersion));
        }
    }

    [Fact]
    public async Task An_ACL_that_locks_the_caller_out_of_a_new_parent_creates_nothing()
    {
        await using var client = await ZabClient.ConnectAsync(server.Plain);
        var options = new CreateOptions { Acl = Acl.ReadOnly, Parents = MissingParents.Create };
        Task CreateAsync(string path) => WriteCommands.CreateAsync(client, path, [], options, default);

        var refusal = await Assert.ThrowsAsync<RefusedException>(() => CreateAsync("/locked/key"));

        Assert.Contains("parent /locked ", refusal.Message);
        await CreateAsync("/locked");
        await Assert.ThrowsAnyAsync<ZabException>(() => CreateAsync("/locked"));
    }
}
