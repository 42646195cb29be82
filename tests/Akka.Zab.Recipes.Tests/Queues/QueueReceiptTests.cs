using System.Net;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Recipes.Tests.Processes;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Recipes.Tests;

/// <summary>The receipts of a queue's producer. Its clock moves only when a test says so.</summary>
public class QueueReceiptTests(Ensembles ensembles) : TestsOfEnsembles(ensembles)
{
    private readonly FakeTimeProvider _time = new();

    [Theory, MemberData(nameof(OverTheWire))]
    public async Task Successive_puts_take_one_request_each_and_the_last_receipt_is_deleted_later(Via via)
    {
        using var relay = new CountingRelay(IPEndPoint.Parse(Ensembles.Address(via)));
        await using var zab = await ConnectAsync(via, relay.Address);
        var queue = new ZabQueue(zab, "/q");
        await queue.EnqueueAsync([]);
        var before = relay.Requests;

        for (var i = 0; i < 10; i++) await queue.EnqueueAsync([]);

        Assert.Equal(10, relay.Requests - before);
        Assert.Single(await zab.GetEphemeralsAsync());
        _time.Advance(QueueProducer.ReceiptLifetime);
        await Children(zab, "/q/sent", 0);
        Assert.Equal(11, await queue.CountAsync());
    }

    [Theory, MemberData(nameof(OverTheWire))]
    public async Task Concurrent_puts_leave_one_receipt(Via via)
    {
        await using var zab = await ConnectAsync(via, Ensembles.Address(via));
        var queue = new ZabQueue(zab, "/q");

        await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => queue.EnqueueAsync([])));

        await Children(zab, "/q/sent", 1);
        Assert.Equal(50, await queue.CountAsync());
    }

    [Theory, MemberData(nameof(OverTheWire))]
    public async Task A_put_succeeds_if_the_previous_receipt_cannot_be_deleted(Via via)
    {
        await using var zab = await ConnectAsync(via, Ensembles.Address(via));
        var queue = new ZabQueue(zab, "/q");
        await queue.EnqueueAsync([]);

        await zab.DeleteAsync(Assert.Single(await zab.GetEphemeralsAsync()));
        await queue.EnqueueAsync([]);
        await zab.SetAclAsync("/q/sent", [.. zab.DefaultAcl.Select(WithoutDelete)]);
        await queue.EnqueueAsync([]);

        Assert.Equal(3, await queue.CountAsync());

        static Acl WithoutDelete(Acl entry) => entry with { Permissions = entry.Permissions & ~Permissions.Delete };
    }

    [Theory, MemberData(nameof(OverTheWire))]
    public async Task A_put_that_replaces_a_receipt_adds_one_item_although_its_reply_is_lost(Via via)
    {
        await using var proxy = FaultyProxy.Start(Ensembles.Address(via));
        var options = DenyOpenServer.Options;
        await using var zab = await ZabClient.ConnectAsync($"127.0.0.1:{proxy.Port}{await RootAsync(via)}", options);
        var queue = new ZabQueue(zab, "/q");
        await queue.EnqueueAsync([]);
        var lost = proxy.LoseReply(static reply => reply.AsSpan().IndexOf("/q/sent/"u8) >= 0);

        await queue.EnqueueAsync([], cancellation: Patient);

        await lost.WaitAsync(Patient);
        await Children(zab, "/q/sent", 0);
        Assert.Equal(2, await queue.CountAsync());
    }

    private async Task<ZabClient> ConnectAsync(Via via, string address) =>
        await ZabClient.ConnectAsync(address + await RootAsync(via), DenyOpenServer.Options with { Time = _time });
}
