using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Tests;

/// <summary>What a shared lock asks the servers, and in which order.</summary>
public class SharedLockTests : ClientTestKit
{
    private const string Line = "/s/";

    private List<NumberedRequest>? _earlyListing;

    [Fact]
    public async Task Who_was_let_through_to_write_and_did_not_hear_of_it_does_not_wait_for_readers_that_wait_for_him()
    {
        var client = await ConnectWithLease();
        var acquiring = new ZabSharedLock(client, "/s").AcquireUpgradeableAsync();
        var mine = Join(0);
        Look(mine);
        var reading = await acquiring;
        var guard = Receive(1);
        Assert.IsType<GetData>(guard[0].Operation);
        Answer(guard, new DataReply([], default));

        var upgrading = reading.UpgradeAsync();
        var upgrade = Join(3);
        // The reader waits for a writer, and is not in the way.
        Look(mine, $"exclusive-{Guid.Empty:N}-0000000001", $"shared-{Guid.Empty:N}-0000000002", upgrade);
        ReadBeforeGrant(upgrade);
        Assert.IsType<Multi>(Sent().Operation);
        LetGo();
        Accept();
        var requests = Receive(2);
        Assert.IsType<SetWatches>(requests[0].Operation);
        Assert.IsType<Sync>(requests[1].Operation);
        Answer(requests, DoneReply.Instance, new SyncReply("/"));
        // It was done, and the writer has given up since: the reader is before him, and waits for him.
        requests = Receive(1);
        Assert.Equal(Line + upgrade, Assert.IsType<GetData>(requests[0].Operation).Path);
        Answer(requests, new DataReply([1], new Stat { Version = 1, ModifiedZxid = 9 }));
        Assert.Equal(9, (await upgrading).FencingToken);
    }

    [Fact]
    public async Task Who_was_not_let_through_to_write_before_the_connection_broke_looks_again()
    {
        var client = await ConnectWithLease();
        var acquiring = new ZabSharedLock(client, "/s").AcquireUpgradeableAsync();
        var mine = Join(0);
        Look(mine);
        var reading = await acquiring;
        Answer(Receive(1), new DataReply([], default));
        var upgrading = reading.UpgradeAsync();
        var upgrade = Join(1);
        Look(mine, upgrade);
        ReadBeforeGrant(upgrade);
        Assert.IsType<Multi>(Sent().Operation);
        LetGo();
        Accept();
        Answer(Receive(2), DoneReply.Instance, new SyncReply("/"));
        Answer(Receive(1), new DataReply([], new Stat { ModifiedZxid = 4 }));
        Look(mine, upgrade);
        ReadBeforeGrant(upgrade);
        var letting = Receive(1);
        var operations = Assert.IsType<Multi>(letting[0].Operation).Operations;
        Assert.Equal([100], Assert.IsType<SetData>(operations[2]).Data);
        var done = new StatReply(new Stat { ModifiedZxid = 8 });
        Answer(letting, new MultiReply([done, DoneReply.Instance, done]));
        Assert.Equal(8, (await upgrading).FencingToken);
    }

    [Fact]
    public async Task A_reader_queues_again_if_a_release_request_replaces_the_mark_before_its_watch_is_set()
    {
        // The upgrade may have lost its reply. Without the mark it then waits for the reader, which must not wait too.
        var client = await ConnectWithLease();
        var upgradeable = $"upgradeable-{Guid.Empty:N}-0000000000";
        var upgrade = $"upgrading-{Guid.Empty:N}-0000000003";
        var (queue, request) = (new DataReply([], new Stat { ModifiedZxid = 9 }), "__REVOKE__"u8.ToArray());
        _ = new ZabSharedLock(client, "/s").AcquireSharedAsync();
        var mine = Join(2);
        Look(upgradeable, mine, upgrade);
        Answer(Receive(1), queue);
        Answer(Receive(1), new DataReply([1], new Stat { Version = 1 }));

        var watching = Receive(1);
        Assert.Equal(new GetData(Line + upgrade, Watch: true), watching[0].Operation);
        Answer(watching, new DataReply(request, new Stat { Version = 2 }));

        var requests = Receive(2);
        Assert.IsType<RemoveWatches>(requests[0].Operation);
        Answer(requests, DoneReply.Instance, new ChildrenReply([upgradeable, mine, upgrade], default));
        Answer(Receive(1), queue);
        Answer(Receive(1), new DataReply(request, new Stat { Version = 2 }));
        Assert.Equal(Line + mine, Assert.IsType<Delete>(Sent().Operation).Path);
    }

    /// <summary>A sync extends the session lease, so that the client sends no renewal between the requests of a test.</summary>
    private async Task<ZabClient> ConnectWithLease()
    {
        var client = await Connect();
        var syncing = client.SyncAsync();
        Answer(Receive(1), new SyncReply("/"));
        await syncing;
        return client;
    }

    private string Join(int place)
    {
        var joining = Receive(2);
        _earlyListing = joining[1..];
        var create = Assert.IsType<Create>(joining[0].Operation);
        var path = $"{create.Path}{place:D10}";
        Answer(joining[..1], new CreatedReply(path, new Stat { CreatedZxid = 3 }));
        return path[Line.Length..];
    }

    private void ReadBeforeGrant(string upgrade)
    {
        var reads = Receive(2);
        Assert.Equal([Line + upgrade, "/s"], reads.Select(static read => Assert.IsType<GetData>(read.Operation).Path));
        Answer(reads, new DataReply([1], default), new DataReply([100], default));
    }

    private void Look(params string[] line)
    {
        var looking = Interlocked.Exchange(ref _earlyListing, null) ?? Receive(1);
        Assert.IsType<GetChildren>(looking[0].Operation);
        Answer(looking, new ChildrenReply([.. line], new Stat { ChildrenZxid = 3 }));
    }
}
