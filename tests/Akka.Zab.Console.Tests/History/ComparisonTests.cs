using Akka.Zab.Client;
using Akka.Zab.Pages.History;

namespace Akka.Zab.Pages.Tests.History;

public class ComparisonTests
{
    private static readonly DateTimeOffset _then = new(2026, 3, 12, 14, 0, 0, TimeSpan.Zero);

    [Fact]
    public async Task Rows_get_the_last_change_that_explains_them_and_are_sorted_by_it()
    {
        var comparison = await CompareAsync(
            [
                Differs("/acl", ZnodeDifferences.Acl), Differs("/gone", ZnodeDifferences.Deleted),
                Differs("/unknown", ZnodeDifferences.Deleted),
            ],
            Changes(
                (9, HistoryOperation.SetData, "/acl"), (8, HistoryOperation.Delete, "/gone"),
                (7, HistoryOperation.SetAcl, "/acl"), (6, HistoryOperation.Delete, "/gone")));

        Assert.Equal(
            [("/gone", "deleted", 8), ("/acl", "permissions", 7), ("/unknown", "deleted", (long?)null)],
            comparison.Rows.Select(static row => (row.Path, row.What, row.At?.Zxid)));
    }

    [Fact]
    public async Task Queue_entries_and_unreadable_znodes_are_counted_apart()
    {
        var comparison = await CompareAsync(
            [
                Differs("/a", ZnodeDifferences.Data), Differs("/q/queue-0000000007", ZnodeDifferences.Created),
                Differs("/secret", ZnodeDifferences.Hidden),
            ],
            Changes());

        var heading = comparison.Heading(withQueues: false, _then);
        Assert.Equal("1 znode differs from 14:00", heading.Title);
        Assert.EndsWith("Times are in UTC. 1 queue or lock entry is left out.", heading.More);
        Assert.Contains("the last one that this server knows", comparison.Heading(withQueues: false, _then, isStale: true).More);
        Assert.Equal("2 znodes differ from 12 Mar, 14:00", comparison.Heading(withQueues: true, _then.AddDays(1)).Title);
        Assert.Equal(1, comparison.Hidden);
        Assert.Equal(["/a"], comparison.Find("", withQueues: false).Select(static row => row.Path));
        Assert.Equal(
            ["/q/queue-0000000007"], comparison.Find("QUEUE", withQueues: true).Select(static row => row.Path));
    }

    [Fact]
    public async Task An_endless_difference_is_cut()
    {
        var endless = Enumerable.Range(0, int.MaxValue).Select(static n => Created($"/n{n}", n));

        var comparison = await CompareAsync(endless, Changes(), millisecondsPerRow: 2);

        Assert.Equal("More than 10,000 znodes differ from 14:00", comparison.Heading(withQueues: false, _then).Title);
        Assert.False(comparison.IsComplete);
    }

    [Fact]
    public async Task A_large_deleted_subtree_is_one_row_between_older_and_newer_changes()
    {
        string[] big = ["/big", .. Enumerable.Range(0, 21_000).Select(static n => $"/big/{n / 50}/n{n}")];
        var deletes = big.Select(static path => (8L, HistoryOperation.Delete, path));

        var comparison = await CompareAsync(
            big.Concat(["/big-old", "/new"]).Select(static path => Differs(path, ZnodeDifferences.Deleted)),
            Changes([(9, HistoryOperation.Delete, "/new"), .. deletes, (7, HistoryOperation.Delete, "/big-old")]));

        Assert.Equal(
            [("/new", 9, null), ("/big", 8, new OmittedRows("/big", 21_000)), ("/big-old", 7, null)],
            comparison.Rows.Select(static row => (row.Path, row.At!.Value.Zxid, row.More)));
        Assert.StartsWith("21,003 znodes", comparison.Heading(withQueues: false, _then).Title);
    }

    [Theory]
    [InlineData("/", 5, 0)]
    [InlineData("/app", 5, 0)]
    [InlineData("/app/big", 10_000, 11_000)]
    public async Task A_large_subtree_keeps_its_newest_rows(string compared, int listed, int unlisted)
    {
        var big = Enumerable.Range(1, 21_000).Select(static n => Created($"/app/big/n{n}", n));

        var comparison = await CompareAsync(big, Changes(), compared);

        Assert.Equal("/app/big/n21000", comparison.Rows[0].Path);
        Assert.Equal((listed, unlisted), (comparison.Rows.Count, comparison.Unlisted(withQueues: false)));
    }

    [Fact]
    public async Task A_gap_leaves_the_authors_before_it_unknown()
    {
        var changes = Changes((9, HistoryOperation.Delete, "/a"), (0, HistoryOperation.Delete, "/b"))
            .Select(static change => change.Zxid > 0 ? change : throw new HistoryUnavailableException(HistoryUnavailableReason.Gap, "gap"));

        var comparison = await CompareAsync([Differs("/a", ZnodeDifferences.Deleted), Differs("/b", ZnodeDifferences.Deleted)], changes);

        Assert.True(comparison.HasGap);
        Assert.Equal([9, null], comparison.Rows.Select(static row => row.Last?.Zxid));
    }

    [Fact]
    public void The_outline_counts_only_unchanged_children_as_unchanged()
    {
        ChangeRow[] shown = [new("/config/limits", ZnodeDifferences.Data), new("/config/holidays", ZnodeDifferences.Deleted)];

        var lines = OutlineLine.Of(
            [.. shown, new("/queue/task-0000000001", ZnodeDifferences.Created)], shown,
            static path => path == "/" ? 3 : 5);

        Assert.Equal(
            ["0 config", "1 −holidays", "1 ~limits", "1 4 unchanged", "0 1 unchanged"],
            lines.Select(static line => $"{line.Depth} {line.Row?.Sign}{line.Text}"));
    }

    [Fact]
    public void The_outline_stays_short_for_a_wide_or_deep_tree()
    {
        ChangeRow[] wide = [.. Enumerable.Range(0, 1000).Select(static n => new ChangeRow($"/n{n}", ZnodeDifferences.Created))];
        ChangeRow[] deep = [new(string.Concat(Enumerable.Repeat("/a", 50_000)), ZnodeDifferences.Created)];

        Assert.Equal("992 more with changes", OutlineLine.Of(wide, wide, static _ => null)[^1].Text);
        Assert.Equal(41, OutlineLine.Of(deep, deep, static _ => null).Count);
    }

    [Fact]
    public void An_author_is_named_by_user_address_or_session()
    {
        var change = new HistoryChange(1, _then, HistoryOperation.Delete, "/a") { SessionId = 0x2a, Address = "10.0.0.1" };

        Assert.Equal(new Author("ann", "digest:ann at 10.0.0.1, session 0x2a"), Author.Of(change with { Identities = ["digest:ann"] }));
        Assert.Equal("10.0.0.1", Author.Of(change with { Identities = ["digest:"] }).Name);
        Assert.Equal("session 0x2a", Author.Of(change with { Address = null, IsAuthorHidden = true }).Name);
        Assert.Equal("session expiry", Author.Of(change with { Operation = HistoryOperation.SessionExpired }).Name);
        Assert.Equal("the ensemble", Author.Of(change with { SessionId = 0 }).Name);
    }

    [Fact]
    public void The_search_for_last_changes_covers_only_what_the_stat_allows()
    {
        var stat = default(Stat) with { CreatedZxid = 50, ModifiedZxid = 60 };
        static (long?, long?) span(HistoryOptions? query) => (query!.Since?.Zxid, query.Until?.Zxid);

        Assert.Equal((49, 60), span(RecentChange.Query(stat, zxid: 1000, oldest: 10)));
        Assert.Equal((null, 1000), span(RecentChange.Query(stat with { AclVersion = 1 }, zxid: 1000, oldest: 55)));
        Assert.Null(RecentChange.Query(stat, zxid: 1000, oldest: 60));
    }

    private static ZnodeDifference Differs(string path, ZnodeDifferences kind) => new(path, kind, null, null);

    private static IEnumerable<HistoryChange> Changes(
        params (long Zxid, HistoryOperation Operation, string Path)[] changes) =>
        changes.Select(static change => new HistoryChange(change.Zxid, _then, change.Operation, change.Path));

    private static ZnodeDifference Created(string path, long zxid) => new(
        path, ZnodeDifferences.Created, null,
        new PastZnode(path, new HistoryPosition(zxid, _then)) { Stat = default(Stat) with { ModifiedZxid = zxid } });

    private static Task<Comparison> CompareAsync(
        IEnumerable<ZnodeDifference> differences, IEnumerable<HistoryChange> changes, string path = "/",
        int millisecondsPerRow = 0) => Comparison.OfAsync(
        path, new Moment(HistoryPoint.FromTime(_then), new HistoryPosition(5, _then)), new HistoryPosition(9, _then),
        differences.ToAsyncEnumerable(), changes.ToAsyncEnumerable(), new SteppingClock(millisecondsPerRow));

    private sealed class SteppingClock(int milliseconds) : TimeProvider
    {
        private long _now;

        public override long TimestampFrequency => 1000;

        public override long GetTimestamp() => _now += milliseconds;
    }
}
