namespace Akka.Zab.Examples;

/// <summary>A work queue with acknowledgements: no item is lost when a worker crashes.</summary>
public class Queue(Ensembles ensembles) : Example(ensembles)
{
    [Theory, MemberData(nameof(Everywhere))]
    public async Task Take_and_acknowledge_an_item(Via via)
    {
        await using var sessions = Sessions(via);
        var sent = new List<string>();

        var mails = new ZabQueue(sessions, "/queues/mails");
        await mails.EnqueueAsync(Bytes("password reset"), priority: 1, cancellation: ct);

        using var shutdown = CancellationTokenSource.CreateLinkedTokenSource(ct);
        await WorkAsync(shutdown.Token);

        async Task SendAsync(byte[] mail, CancellationToken lost)
        {
            sent.Add(Text(mail));
            if (sent.Count == 1) await sessions.Current!.DisposeAsync(); // simulates an expired session
            else await shutdown.CancelAsync();
        }

        async Task WorkAsync(CancellationToken ct)
        {
            while (!ct.IsCancellationRequested)
            {
                await using var item = await mails.TakeAsync(ct); // waits through outages
                try
                {
                    await SendAsync(item.Data, item.Lost);
                    await item.AcknowledgeAsync();
                }
                catch (Exception) when (!item.IsHeld)
                {
                    // An outage has interrupted the work.
                }
            }
        }

        Assert.Equal(["password reset", "password reset"], sent);
        Assert.Equal(0, await mails.CountAsync(ct));
    }

    [Theory, MemberData(nameof(Everywhere))]
    public async Task First_in_first_out(Via via)
    {
        await using var sessions = Sessions(via);
        var mails = new ZabQueue(sessions, "/queues/mails");
        await mails.EnqueueAsync(Bytes("first"), cancellation: ct);
        await mails.EnqueueAsync(Bytes("second"), cancellation: ct);

        Assert.Equal("first", await WorkAsync(mails));
        Assert.Equal("second", await WorkAsync(mails));
    }

    [Theory, MemberData(nameof(Everywhere))]
    public async Task Urgent_items_come_first(Via via)
    {
        await using var sessions = Sessions(via);
        var mails = new ZabQueue(sessions, "/queues/mails");
        await mails.EnqueueAsync(Bytes("newsletter"), priority: 900, cancellation: ct);
        await mails.EnqueueAsync(Bytes("password"), priority: 1, cancellation: ct);

        Assert.Equal("password", await WorkAsync(mails));
    }

    [Theory, MemberData(nameof(Everywhere))]
    public async Task Delay_an_item(Via via)
    {
        await using var sessions = Sessions(via);
        var mails = new ZabQueue(sessions, "/queues/mails");
        await mails.EnqueueAsync(Bytes("reminder"), delay: TimeSpan.FromMilliseconds(200), cancellation: ct);
        await mails.EnqueueAsync(Bytes("receipt"), delay: TimeSpan.FromMilliseconds(1), cancellation: ct);

        await WorkAsync(mails);
        await WorkAsync(mails); // waits until the later item is due
        Assert.Equal(0, await mails.CountAsync(ct));
    }

    [Theory, MemberData(nameof(Everywhere))]
    public async Task An_unacknowledged_item_is_delivered_again(Via via)
    {
        await using var sessions = Sessions(via);
        var mails = new ZabQueue(sessions, "/queues/mails");
        await mails.EnqueueAsync(Bytes("letter"), cancellation: ct);

        await using (var failed = await mails.TakeAsync(ct))
        {
            // After an exception here, or a crash of this process, another worker gets the item.
        }

        Assert.Equal("letter", await WorkAsync(mails));
    }

    private async Task<string> WorkAsync(ZabQueue queue)
    {
        await using var item = await queue.TakeAsync(ct);
        var text = Text(item.Data); // the work goes here; item.Lost signals that another worker may have the item
        await item.AcknowledgeAsync();
        return text;
    }
}
