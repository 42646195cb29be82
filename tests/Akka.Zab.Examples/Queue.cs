using Microsoft.Extensions.Time.Testing;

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
        await RunWorkerAsync(mails, SendAsync, shutdown.Token);

        async Task SendAsync(byte[] mail, CancellationToken lost)
        {
            sent.Add(Text(mail));
            if (sent.Count == 1) await sessions.Current!.DisposeAsync(); // simulates an expired session
            else await shutdown.CancelAsync();
        }

        Assert.Equal(["password reset", "password reset"], sent);
        Assert.Equal(0, await mails.CountAsync(ct));
    }

    [Theory, MemberData(nameof(Everywhere))]
    public async Task A_failing_item_is_retried_later_and_blocks_no_other(Via via)
    {
        await using var sessions = Sessions(via);
        using var shutdown = CancellationTokenSource.CreateLinkedTokenSource(ct);
        var (time, tried) = (new FakeTimeProvider(), new List<string>());
        var mails = new ZabQueue(sessions, "/queues/mails", time);
        await mails.EnqueueAsync(Bytes("bad"), cancellation: ct);
        // With this priority, only the delay lets it overtake the retry.
        await mails.EnqueueAsync(Bytes("good"), priority: 900, cancellation: ct);

        await RunWorkerAsync(mails, async (mail, _) =>
        {
            tried.Add(Text(mail));
            if (tried.Count == 1) throw new FormatException();
            if (tried.Count == 2) time.Advance(TimeSpan.FromMinutes(1));
            else await shutdown.CancelAsync();
        }, shutdown.Token);

        Assert.Equal(["bad", "good", "bad"], tried);
        Assert.Equal(0, await mails.CountAsync(ct));
    }

    [Theory, MemberData(nameof(Everywhere))]
    public async Task A_stopping_worker_returns_its_item_without_a_delay(Via via)
    {
        await using var sessions = Sessions(via);
        using var shutdown = CancellationTokenSource.CreateLinkedTokenSource(ct);
        var mails = new ZabQueue(sessions, "/queues/mails", new FakeTimeProvider());
        await mails.EnqueueAsync(Bytes("letter"), cancellation: ct);

        await Assert.ThrowsAsync<OperationCanceledException>(() => RunWorkerAsync(mails, async (_, _) =>
        {
            await shutdown.CancelAsync();
            shutdown.Token.ThrowIfCancellationRequested();
        }, shutdown.Token));

        Assert.Equal("letter", await WorkAsync(mails));
        Assert.Equal(0, await mails.CountAsync(ct));
    }

    [Theory, MemberData(nameof(Everywhere))]
    public async Task A_worker_survives_the_deletion_of_its_item(Via via)
    {
        await using var sessions = Sessions(via);
        using var shutdown = CancellationTokenSource.CreateLinkedTokenSource(ct);
        var (mails, sent) = (new ZabQueue(sessions, "/queues/mails"), new List<string>());
        await mails.EnqueueAsync(Bytes("withdrawn"), cancellation: ct);
        await mails.EnqueueAsync(Bytes("letter"), cancellation: ct);
        var zab = await sessions.GetAsync(ct);
        var first = (await zab.GetChildrenAsync("/queues/mails/items")).Names.MinBy(static name => name[^10..]);

        await RunWorkerAsync(mails, (mail, _) =>
        {
            sent.Add(Text(mail));
            return sent.Count == 1 ? zab.DeleteAsync($"/queues/mails/items/{first}") : shutdown.CancelAsync();
        }, shutdown.Token);

        Assert.Equal(["withdrawn", "letter"], sent);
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

    private static async Task RunWorkerAsync(
        ZabQueue mails, Func<byte[], CancellationToken, Task> sendAsync, CancellationToken ct)
    {
        while (!ct.IsCancellationRequested)
        {
            await using var item = await mails.TakeAsync(ct); // waits through outages
            try
            {
                try
                {
                    await sendAsync(item.Data, item.Lost);
                }
                catch (Exception e) when (item.IsHeld && !ct.IsCancellationRequested)
                {
                    Console.Error.WriteLine($"Sending failed, and is retried in a minute: {e}");
                    await mails.EnqueueAsync(item.Data, delay: TimeSpan.FromMinutes(1), cancellation: item.Lost);
                }
                await item.AcknowledgeAsync();
            }
            catch (Exception e) when (!item.IsHeld || e is ZabException { Error: ZabError.NoNode })
            {
                // An outage has interrupted the work, or the item was deleted.
            }
        }
    }

    private async Task<string> WorkAsync(ZabQueue queue)
    {
        await using var item = await queue.TakeAsync(ct);
        var text = Text(item.Data); // the work goes here; item.Lost signals that another worker may have the item
        await item.AcknowledgeAsync();
        return text;
    }
}
