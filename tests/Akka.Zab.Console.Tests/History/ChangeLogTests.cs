using Akka.Zab.Client;
using Akka.Zab.Pages.History;
using Operation = Akka.Zab.Client.HistoryOperation;

namespace Akka.Zab.Pages.Tests.History;

public class ChangeLogTests
{
    private const string Id = "0123456789abcdef0123456789abcdef", LockNode = $"/lock/{Id}__lock__0000000007";

    [Fact]
    public async Task A_subtree_that_many_transactions_deleted_is_one_row_between_the_changes_of_others()
    {
        var page = await ReadAsync(new ChangeLog(new()), [
            Change(9, Operation.Delete, "/a"), Change(8, Operation.SetData, "/other", session: 2),
            Change(7, Operation.Delete, "/a/b"), Change(6, Operation.Delete, "/a/b/c"),
            Change(5, Operation.SetData, "/a/b"), Change(4, Operation.Delete, "/a/earlier"),
        ]);

        Assert.Equal(["deleted /a +2", "changed /other +0", "changed /a/b +0", "deleted /a/earlier +0"], Lines(page));
        Assert.False(page.HasMore);
    }

    [Theory]
    [InlineData(1, "deleted /a +2")]
    [InlineData(5, "deleted /a +1", "deleted /a/old +0")]
    public async Task A_subtree_that_one_transaction_deleted_takes_in_only_a_batch_right_before_it(
        int seconds, params string[] rows)
    {
        var page = await ReadAsync(new ChangeLog(new()), [
            Change(9, Operation.Delete, "/a"), Change(9, Operation.Delete, "/a/keep"),
            Change(8, Operation.Delete, "/a/old") with { Time = DateTimeOffset.UnixEpoch.AddSeconds(-seconds) },
        ]);

        Assert.Equal(rows, Lines(page));
    }

    [Fact]
    public async Task A_deletion_stays_one_row_when_the_search_is_continued()
    {
        var busy = Enumerable.Range(0, 30).Select(static n => Change(100 - n, Operation.SetData, $"/n{n}"));
        HistoryChange[] changes = [Change(200, Operation.Delete, "/a"), .. busy, Change(9, Operation.Delete, "/a/b")];
        var log = new ChangeLog(new());

        var first = await ReadAsync(log, changes);
        var all = await ReadAsync(log, changes.Where(change => change.Zxid < first.Oldest!.Zxid));

        Assert.Equal((ChangeLog.RowsPerRead, true), (first.Rows.Count, first.HasMore));
        Assert.Equal((31, "deleted /a +1", false), (all.Rows.Count, Lines(all)[0], all.HasMore));
    }

    [Fact]
    public async Task A_transaction_shows_the_roots_that_it_created_and_few_other_rows()
    {
        var page = await ReadAsync(new ChangeLog(new()), [
            Change(9, Operation.Delete, "/temporary"), Change(9, Operation.Create, "/temporary"),
            Change(9, Operation.SetData, "/a"), Change(9, Operation.Create, "/a/b"), Change(9, Operation.Create, "/a"),
            .. Enumerable.Range(0, 1000).Select(static n => Change(8, Operation.SetData, $"/n{n}")),
            Change(7, Operation.SetAcl, "/b"),
        ]);

        Assert.Equal(("created /a +1", "permissions /b +0"), (Lines(page)[0], Lines(page)[^1]));
        Assert.Equal((12, 990), (page.Rows.Count, page.Rows[^2].Omitted));
    }

    [Fact]
    public async Task A_busy_znode_displaces_no_other_change_and_has_all_writes_on_its_own_page()
    {
        var busy = Enumerable.Range(0, 1000).Select(static n => Change(2000 - n, Operation.SetData, "/hot"));

        var page = await ReadAsync(new ChangeLog(new()), busy.Append(Change(9, Operation.Delete, "/a")));

        Assert.Equal([false, false, false, false, true, false], page.Rows.Select(static row => row.HasEarlierWrites));
        Assert.Equal("deleted /a +0", Lines(page)[^1]);
        Assert.Equal(ChangeLog.RowsPerRead, (await ReadAsync(new ChangeLog(new("/hot")), busy)).Rows.Count);
    }

    [Fact]
    public async Task The_filter_finds_a_znode_within_a_deleted_subtree()
    {
        HistoryChange[] changes = [Change(9, Operation.Delete, "/a"), Change(9, Operation.Delete, "/a/limit")];

        Assert.Equal(["deleted /a/limit +0"], Lines(await ReadAsync(new ChangeLog(new(Find: "LIM ")), changes)));
    }

    [Fact]
    public async Task A_search_among_endless_lock_traffic_stops_and_can_be_continued()
    {
        var endless = Enumerable.Range(0, int.MaxValue)
            .Select(static n => Change(int.MaxValue - n, Operation.Create, LockNode));

        var page = await ReadAsync(new ChangeLog(new()), endless);

        Assert.Equal((0, ChangeLog.ChangesPerRead, true), (page.Rows.Count, page.Hidden, page.HasMore));
        Assert.NotEmpty((await ReadAsync(new ChangeLog(new(WithQueues: true)), endless)).Rows);
    }

    [Fact]
    public async Task A_gap_ends_the_list_and_keeps_its_rows()
    {
        var gap = new HistoryUnavailableException(HistoryUnavailableReason.Gap, "gap");
        var changes = Enumerable.Range(0, 2).Select(n => n == 0 ? Change(9, Operation.Delete, "/a") : throw gap);

        var page = await ReadAsync(new ChangeLog(new()), changes);

        Assert.Equal(("deleted /a +0", true, false), (Lines(page).Single(), page.HasGap, page.HasMore));
    }

    [Theory]
    [InlineData(LockNode, true)]
    [InlineData("/l/_c_5b1c04ff-5b0c-4c9b-9a8b-0123456789ab-lock-0000000001", true)]
    [InlineData("/s/leases/_c_5b1c04ff-5b0c-4c9b-9a8b-0123456789ab-lease-0000000001", true)]
    [InlineData($"/q/items/100-000000000000000-{Id}-0000000003", true)]
    [InlineData($"/q/sent/{Id}", true)]
    [InlineData("/q/queue-0000000003", true)]
    [InlineData("/q/entries/entry-100-0000000003", true)]
    [InlineData("/backup-1736070000", false)]
    [InlineData("/deploy-lock-1736070000", false)]
    [InlineData("/orders/invoice-0000000042", false)]
    [InlineData("/phones/4915112345678", false)]
    [InlineData("/", false)]
    public void Only_the_names_of_recipes_are_queue_entries(string path, bool expected) =>
        Assert.Equal(expected, new ChangeRow(path, ZnodeDifferences.Created).IsQueueEntry);

    private static Task<LogPage> ReadAsync(ChangeLog log, IEnumerable<HistoryChange> changes) =>
        log.ReadAsync(changes.ToAsyncEnumerable(), static _ => Task.CompletedTask);

    private static string[] Lines(LogPage page) =>
        [.. page.Rows.Select(static row => $"{ChangeRow.Of(row.Change).What} {row.Change.Path} +{row.Descendants}")];

    private static HistoryChange Change(long zxid, Operation operation, string path, long session = 1) =>
        new(zxid, DateTimeOffset.UnixEpoch, operation, path) { SessionId = session };
}
