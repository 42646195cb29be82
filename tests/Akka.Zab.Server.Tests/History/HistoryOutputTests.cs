using Akka.Zab.Client;
using Akka.Zab.Server.Cli.History;

namespace Akka.Zab.Server.Tests.History;

/// <summary>What the history commands decide without a server.</summary>
public sealed class HistoryOutputTests
{
    private const string Servers = " --servers a:1,b:2/app";

    private static System.CommandLine.ParseResult Line => CommandLineParser.Parse(
        ZabCommand.Create(), ["history", "/a", "--servers", "a:1, b:2/app\r\n", "--auth", "me:pw", "--ca", "ca.pem"]);

    [Theory]
    [InlineData("get /a --at soon", "--at: \"soon\" is not a time or a zxid")]
    [InlineData("ls /a --at 2999-01-01", "is in the future")]
    [InlineData("history /a --limit -1", "--limit must be 0 or more")]
    [InlineData("diff 10m /a", "The present is \"now\"")]
    [InlineData("undo /a", "zab history -R /a")]
    [InlineData("undo 10m", "neither a zxid nor an absolute path")]
    [InlineData("undo 0x1 --to 10m", "need a path")]
    [InlineData("undo /a --to 10m --keep-new --delete-new", "exclude each other")]
    [InlineData("undo /a --to 10m --max-request 5", "at least 1024")]
    public async Task A_wrong_command_line_is_explained_before_connecting(string line, string expected)
    {
        var parsed = CommandLineParser.Parse(ZabCommand.Create(), [.. line.Split(' '), "--servers", ""]);
        if (parsed.Errors.Count > 0)
        {
            Assert.Contains(expected, Assert.Single(UsageErrors.Of(parsed)));
            return;
        }

        var refused = await Assert.ThrowsAsync<RefusedException>(() => parsed.InvokeAsync(new() { EnableDefaultExceptionHandler = false }));
        Assert.Equal(ExitCode.Usage, refused.Code);
        Assert.Contains(expected, refused.Message);
    }

    [Fact]
    public void Names_and_identities_cannot_control_a_terminal_or_a_shell()
    {
        var change = Change(5, HistoryOperation.Delete, "/it's\u202e $(x)") with { Identities = ["digest:\u001b[2J\n", "sasl:a  /b"] };

        Assert.EndsWith("""  "digest:\u001b[2J\u000a","sasl:a  /b"  /it's\u202e $(x)""", HistoryCommand.Row(change));
        var deletion = new SubtreeDeletion(change, change, 1);
        Assert.DoesNotContain(deletion.Describe(), char.IsControl);
        var expected = OperatingSystem.IsWindows()
            ? """zab undo "/it's$([char]0x202e) $([char]0x24)(x)" --to 0x4"""
            : """zab undo '/it'\''s'$'\xe2\x80\xae'' $(x)' --to 0x4""";
        Assert.Equal(expected + Servers, deletion.UndoLine(Line));
    }

    [Theory]
    [InlineData(HistoryOperation.SetData, 0)]
    [InlineData(HistoryOperation.Delete, -60)]
    public async Task A_recursive_delete_spans_the_writes_of_others_but_not_earlier_work(HistoryOperation earlier, int seconds)
    {
        HistoryChange[] changes =
        [
            Change(9, HistoryOperation.Delete, "/a"),
            Change(8, HistoryOperation.Delete, "/a/b"),
            Change(7, HistoryOperation.SetData, "/a/b") with { SessionId = 2 },
            Change(6, HistoryOperation.Delete, "/a/b/c"),
            Change(5, earlier, "/a/d") with { Time = DateTimeOffset.UnixEpoch.AddSeconds(seconds) },
            Change(4, HistoryOperation.Delete, "/a/e"),
        ];
        var roots = new DeletedRoots("/");
        foreach (var change in changes.Prepend(Change(10, HistoryOperation.Delete, "/lock"))) roots.Add(change);

        var deletion = await SubtreeDeletion.FindAsync(changes.ToAsyncEnumerable(), "/a", 9);

        Assert.Equal([changes[0]], roots.Largest);
        Assert.Equal((3, $"zab undo /a --to 0x5 --last-values{Servers}"), (deletion?.Count, deletion?.UndoLine(Line)));
        Assert.EndsWith($"To include them: zab undo /a --to 0x3 --last-values{Servers}", deletion!.Warning(Line));
        var alone = await SubtreeDeletion.FindAsync(changes[..3].ToAsyncEnumerable(), "/a", 9);
        Assert.Equal(($"zab undo /a --to 0x7{Servers}", null), (alone!.UndoLine(Line), alone!.Warning(Line)));
    }

    private static HistoryChange Change(long zxid, HistoryOperation operation, string path) =>
        new(zxid, DateTimeOffset.UnixEpoch, operation, path) { SessionId = 1 };
}
