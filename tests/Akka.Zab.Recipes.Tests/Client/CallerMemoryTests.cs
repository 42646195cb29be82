using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;

namespace Akka.Zab.Recipes.Tests;

/// <summary>After a call, the application may change the arrays that it passed and those that it received.</summary>
public class CallerMemoryTests(OneServer server) : IClassFixture<OneServer>
{
    private static readonly Acl Anyone = Acl.Open[0], Stranger = new(Permissions.All, "ip", "10.0.0.1");

    [Fact]
    public async Task An_embedded_member_keeps_no_array_of_a_request()
    {
        await using var zab = await EmbeddedAsync();
        var (data, acl) = (Value(), new[] { Anyone, Stranger with { Id = "10.0.0.2" } });
        await zab.CreateAsync("/created", data, acl: acl);
        await zab.CreateAsync("/set", null);
        await zab.SetDataAsync("/set", data);
        await zab.SetAclAsync("/set", acl);
        await zab.MultiAsync([new Create("/multi", data, acl)]);

        (data[0], acl[1]) = (2, Stranger);

        foreach (var path in (string[])["/created", "/set", "/multi"])
        {
            Assert.Equal(Value(), (await zab.GetDataAsync(path)).Data);
            Assert.DoesNotContain(Stranger, (await zab.GetAclAsync(path)).Acl);
        }
    }

    [Fact]
    public async Task An_embedded_member_hands_out_no_array_of_its_tree()
    {
        await using var zab = await EmbeddedAsync();
        await zab.CreateAsync("/a", Value(), acl: [Anyone, Stranger]);

        (await zab.GetDataAsync("/a")).Data![0] = 2;
        ((DataReply)(await zab.MultiReadAsync([new GetData("/a")]))[0]).Data![0] = 3;
        ((Acl[])(await zab.GetAclAsync("/a")).Acl)[1] = Anyone;

        Assert.Equal(Value(), (await zab.GetDataAsync("/a")).Data);
        Assert.Equal([Anyone, Stranger], (await zab.GetAclAsync("/a")).Acl);
    }

    [Fact]
    public async Task The_client_actor_shares_no_array_with_an_embedded_member()
    {
        var (zab, path, data) = (ZabClientActor.Start(server.System), await server.ChrootAsync(), Value());
        await zab.Ask<StatReply>(new SetData(path, data), Hang.Limit);

        data[0] = 2;
        (await zab.Ask<DataReply>(new GetData(path), Hang.Limit)).Data![0] = 3;

        Assert.Equal(Value(), (await zab.Ask<DataReply>(new GetData(path), Hang.Limit)).Data);
        server.System.Stop(zab);
    }

    [Fact]
    public async Task A_transaction_copies_each_operation_when_it_is_added()
    {
        await using var zab = await ZabClient.ConnectAsync(await server.RootAsync());
        var (data, acl) = (Value(), new[] { Anyone });
        var transaction = zab.Transaction().Create("/a", data, acl: acl).Create("/b", null).Set("/b", data)
            .SetAcl("/b", acl);

        (data[0], acl[0]) = (2, Stranger);
        await transaction.CommitAsync();

        Assert.Equal(Value(), (await zab.GetDataAsync("/a")).Data);
        Assert.Equal(Value(), (await zab.GetDataAsync("/b")).Data);
    }

    [Fact]
    public async Task The_default_acl_is_copied_at_the_connect()
    {
        List<Acl> acl = [Anyone];
        await using var zab = await ZabClient.ConnectAsync(await server.RootAsync(), new() { DefaultAcl = acl });

        acl.Add(Stranger);
        await zab.CreateAsync("/a", []);

        Assert.Equal([Anyone], (await zab.GetAclAsync("/a")).Acl);
    }

    [Fact]
    public async Task A_client_actor_logs_in_to_its_next_session_with_cleared_passwords()
    {
        var (first, second) = ("ann:a"u8.ToArray(), "ben:b"u8.ToArray());
        var options = new ZabClientOptions { Credentials = [new AddAuth("digest", first)] };
        var zab = ZabClientActor.Start(server.System, await server.RootAsync(), options);
        await zab.Ask<DoneReply>(new AddAuth("digest", second), Hang.Limit);
        var created = await zab.Ask<CreatedReply>(
            new Create("/a", [], Acl.Open, CreateMode.Ephemeral), Hang.Limit);
        var states = new Recipient(server.System);
        await zab.Ask<DoneReply>(new SubscribeToSession(states.Ref), Hang.Limit);

        (first[0], second[0]) = ((byte)'x', (byte)'x');
        await server.Ensemble.ExpireSessionAsync(created.Stat.EphemeralOwner);
        await OneServer.UntilAsync(
            async () => (await states.NextAsync<ConnectionStateChanged>()).State == ConnectionState.Expired);

        var identities = (await zab.Ask<WhoAmIReply>(new WhoAmI(), Hang.Limit)).Identities;
        Assert.Equal(["ann", "ben"], identities.Where(who => who.Scheme == "digest").Select(who => who.Id).Order());
        server.System.Stop(zab);
    }

    // Recipes let such a create continue after their own call was cancelled.
    [Fact]
    public async Task A_create_with_parents_uses_the_arguments_of_its_start()
    {
        await using var zab = await EmbeddedAsync();
        var (data, acl) = (Value(), new[] { Anyone });

        var creating = zab.CreateAsync(
            "/a/b/c", data, new CreateOptions { Parents = MissingParents.Create, Acl = acl, ParentAcl = acl });
        (data[0], acl[0]) = (2, Stranger);
        await creating;

        Assert.Equal(Value(), (await zab.GetDataAsync("/a/b/c")).Data);
    }

    // A tree copies a value of up to 256 bytes anyway.
    private static byte[] Value() => new byte[300];

    private async Task<ZabClient> EmbeddedAsync() =>
        await ZabClient.ConnectAsync(server.System, [], new() { Chroot = await server.ChrootAsync() });
}
