namespace Akka.Zab.Client.Recipes;

/// <summary>
/// Adds items to a <see cref="ZabQueue"/> exactly once. An item may already be processed when a lost connection is
/// back, so each put also creates an ephemeral receipt. The next put deletes it, which saves a transaction.
/// </summary>
internal sealed class QueueProducer(string path)
{
    /// <summary>How long a receipt waits for the next put, before a transaction of its own deletes it.</summary>
    public static readonly TimeSpan ReceiptLifetime = TimeSpan.FromMilliseconds(100);

    private readonly string _items = path + "/items";
    private readonly string _sent = path + "/sent";
    private Receipt? _spent;

    /// <summary>Creates an item and its receipt.</summary>
    /// <param name="zab">The client.</param>
    /// <param name="priority">The item's priority, 0 to 999.</param>
    /// <param name="due">When the item becomes visible, in Unix milliseconds; 0 for at once.</param>
    /// <param name="data">The item's data.</param>
    /// <param name="cancellationToken">Cancels the wait; the item may still be added.</param>
    public async Task PutAsync(ZabClient zab, int priority, long due, byte[] data, CancellationToken cancellationToken)
    {
        var id = Guid.NewGuid().ToString("N");
        var (name, receipt) = (QueueOrder.PrefixOf(priority, due, id), new Receipt(zab, Paths.Child(_sent, id)));
        WriteRequest[] creates =
        [
            new Create(Paths.Child(_items, name), data, zab.DefaultAcl, CreateMode.PersistentSequential),
            new Create(receipt.Path, [], zab.DefaultAcl, CreateMode.Ephemeral),
        ];
        try
        {
            var isAdded = Interlocked.Exchange(ref _spent, null) is { } spent
                && await TryReplaceAsync(spent, receipt, creates, cancellationToken).ConfigureAwait(false);
            if (!isAdded) await AddAsync(receipt, creates, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            // A cancelled or failed call may have created the receipt too. The session orders this after that write.
            receipt.Delete();
            throw;
        }
        KeepAsync(receipt).Forget();
    }

    private async Task AddAsync(Receipt receipt, WriteRequest[] creates, CancellationToken cancellationToken)
    {
        var zab = receipt.Client;
        while (true)
        {
            try
            {
                if (await TryAddAsync(receipt, creates, cancellationToken).ConfigureAwait(false)) return;
            }
            catch (ZabException e) when (e.Error == ZabError.NoNode)
            {
                await zab.CreatePathAsync(_items, CreateMode.Persistent, cancellationToken).ConfigureAwait(false);
                await zab.CreatePathAsync(_sent, CreateMode.Persistent, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Adds the item in the transaction that deletes an earlier receipt. False if it was not added.</summary>
    private static async Task<bool> TryReplaceAsync(
        Receipt spent, Receipt receipt, WriteRequest[] creates, CancellationToken cancellationToken)
    {
        var isAdded = false;
        try
        {
            // The delete comes first, so that the earlier receipt does not count towards a quota.
            isAdded = spent.Client.Session == receipt.Client.Session
                && await TryAddAsync(receipt, [new Delete(spent.Path), .. creates], cancellationToken)
                    .ConfigureAwait(false);
        }
        catch (ZabException e) when (e is ZabMultiException || e.Error == ZabError.MarshallingError)
        {
            // The delete may have caused the refusal, so the caller tries without it.
        }
        finally
        {
            if (!isAdded) spent.Delete();
        }
        return isAdded;
    }

    /// <summary>Sends the transaction once. False if it was lost with the connection.</summary>
    private static async Task<bool> TryAddAsync(
        Receipt receipt, WriteRequest[] writes, CancellationToken cancellationToken)
    {
        var zab = receipt.Client;
        try
        {
            await zab.MultiAsync(writes, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (ZabException e) when (e.Error == ZabError.ConnectionLoss)
        {
            await zab.SyncAsync(cancellationToken).ConfigureAwait(false);
            var found = await zab.Unordered.ExistsAsync(receipt.Path, false, cancellationToken).ConfigureAwait(false);
            return found is not null;
        }
    }

    private async Task KeepAsync(Receipt receipt)
    {
        Interlocked.Exchange(ref _spent, receipt)?.Delete();
        await Task.Delay(ReceiptLifetime, receipt.Client.Session.Time).ConfigureAwait(false);
        if (Interlocked.CompareExchange(ref _spent, null, receipt) == receipt) receipt.Delete();
    }

    private sealed record Receipt(ZabClient Client, string Path)
    {
        public void Delete() => new OwnedZnode(Client, Path).DeleteAsync().Forget();
    }
}
