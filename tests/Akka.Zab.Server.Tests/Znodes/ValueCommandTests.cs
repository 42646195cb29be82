using System.Text;
using System.Text.Json.Nodes;
using Akka.Zab.Client;
using Akka.Zab.Server.Cli.History;
using Akka.Zab.Server.Cli.Output;

namespace Akka.Zab.Server.Tests.Znodes;

/// <summary>Setting, listing and comparing values.</summary>
public sealed class ValueCommandTests(ScriptServer server) : IClassFixture<ScriptServer>
{
    private readonly string _root = $"/{Guid.NewGuid():N}";

    [Theory]
    [InlineData("world:anyone:cdrwa"), InlineData("ip:127.0.0.1:cdrwa")]
    public async Task Concurrent_sets_create_a_znode_with_its_parents(string acl)
    {
        await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => SetAsync($"{_root}/a/b -p true --default-acl {acl}")));

        var reply = await server.Client.GetDataAsync($"{_root}/a/b");
        Assert.Equal(("true", 7), (Encoding.UTF8.GetString(reply.Data!), reply.Stat.Version));
        Assert.StartsWith((await server.Client.GetAclAsync(_root)).Acl[0].Scheme, acl);
    }

    [Theory]
    [InlineData("PATH -p", "old"), InlineData("-p PATH -p", "old"), InlineData("PATH -p --", "old")]
    [InlineData("PATH -- -p", "-p"), InlineData("-p PATH -- -p", "-p"), InlineData("PATH -pSecret", "-pSecret")]
    [InlineData("-p PATH", "old"), InlineData("PATH --parents", "old"), InlineData("PATH -p=1", "old")]
    public async Task The_option_is_stored_only_after_two_dashes(string line, string stored)
    {
        await server.Client.CreateAsync(_root, "old"u8.ToArray());

        var exitCode = await SetAsync(line.Replace("PATH", _root));

        Assert.Equal(stored == "old" ? 2 : 0, exitCode);
        Assert.Equal(stored, Encoding.UTF8.GetString((await server.Client.GetDataAsync(_root)).Data!));
    }

    [Fact, Trait("Tier", "System")]
    public async Task Empty_input_that_replaces_data_prints_the_undo_command()
    {
        await server.Client.CreateAsync(_root, []);
        var empty = $"true | $ZAB set {_root} - 2>&1";
        Assert.Equal("", await server.RunAsync(empty));
        await server.Client.SetDataAsync(_root, [7]);

        var warning = await server.RunAsync(empty);

        Assert.Empty((await server.Client.GetDataAsync(_root)).Data!);
        await server.RunAsync($"$ZAB undo {warning.Split("zab undo ")[1]} --yes");
        Assert.Equal([7], (await server.Client.GetDataAsync(_root)).Data!);
    }

    [Fact, Trait("Tier", "System")]
    public async Task Each_readable_value_is_listed_on_one_line()
    {
        await server.Client.CreateAsync(_root, []);
        await server.Client.CreateAsync($"{_root}/b", "\"x\"\n\e"u8.ToArray());
        var then = (await server.Client.CreateAsync($"{_root}/b/c", [0xFF])).Stat.CreatedZxid;
        await server.Client.CreateAsync($"{_root}/a", [], new CreateOptions { Acl = [new(0, "sasl", "app")] });
        var list = $"$ZAB ls -R --values {_root} 2>/dev/null";

        Assert.Equal($"{_root}/b\t\"x\"\\u000a\\u001b\n{_root}/b/c\t(1 bytes)", await server.RunAsync(list, 1));
        var json = JsonNode.Parse(await server.RunAsync($"{list} --json --at 0x{then:x}"))!;
        Assert.Equal(("\"x\"\n\e", "/w=="), ($"{json[0]!["text"]}", $"{json[1]!["base64"]}"));
    }

    [Theory]
    [InlineData(0, 0), InlineData(58, 0), InlineData(5000, 0), InlineData(0, 100), InlineData(70, 5000)]
    public void A_change_shows_its_first_and_last_difference(int before, int between)
    {
        PastZnode Value(int n) => new("/", default)
        {
            Data = Encoding.UTF8.GetBytes($"{new string('ö', before)}a={n}{new string('.', between)}b={n}{'.',500}"),
        };

        var shown = HistoryPrint.Change(Value(1), Value(2), data: true, acl: false);

        Assert.Matches("a=1.*b=1.* -> .*a=2.*b=2", shown);
        Assert.InRange(shown.Length, 0, 900);
    }

    [Theory]
    [InlineData("key# = 0\n", 100), InlineData("key# = 0\n", 50_000), InlineData("x", 5000), InlineData("ö😀#", 500)]
    [InlineData("""{"id":#,"enabled":true,"region":"north","retry":{"times":3,"pause":"10s"}},""", 500)]
    public void A_change_shows_each_place_among_insertions_and_deletions(string pattern, int count)
    {
        var old = Enumerable.Range(0, count).Select(n => pattern.Replace("#", $"{n}")).ToList();
        for (var seed = 0; seed < 10; seed++)
        {
            var (random, now) = (new Random(seed), old.ToList());
            now.RemoveRange(random.Next(count / 2), random.Next(count / 4));
            for (var n = 0; n < 5; n++) now[(n * now.Count / 5) + random.Next(now.Count / 5)] = $"<{n}>";
            now.Insert(random.Next(now.Count), new string('+', random.Next(3000)));

            var shown = Describe(string.Concat(old), string.Concat(now));

            Assert.Matches("^[^\n\ufffd]* -> [^\n\ufffd]*$", shown);
            Assert.Matches(" -> .*<0>.*<1>.*<2>.*<3>.*<4>", shown);
            Assert.InRange(shown.Length, 0, 3000);
        }
    }

    [Fact]
    public void A_change_counts_what_it_leaves_out()
    {
        static string Limits(int value, int count = 500) =>
            string.Concat(Enumerable.Range(0, count).Select(n => $"limit{n}={value};\n"));

        Assert.EndsWith(", and 484 more changes", Describe(Limits(1), Limits(2)));
        Assert.Contains(", and at least ", Describe(Limits(1, 11_000), Limits(2, 11_000)));
        Assert.Contains("ö\"...(600 more characters)...\"ö", Describe(new string('ä', 1000), new string('ö', 1000)));
    }

    [Theory]
    [InlineData("\n", "\r\n", "LF -> CRLF"), InlineData("\r\n", "\n", "CRLF -> LF")]
    [InlineData("\r", "\n", "CR -> LF"), InlineData("\n", "\n|\r\n", "LF -> mixed line endings")]
    public void Changed_line_endings_do_not_crowd_out_another_change(string before, string after, string endings)
    {
        static string Text(string[] inTurn, int value) => string.Concat(
            Enumerable.Range(0, 500).Select(n => $"limit{n}={(n == 300 ? value : 1)};{inTurn[n % inTurn.Length]}"));
        var (old, now) = (Text([before], 1), Text(after.Split('|'), 2));

        var shown = Describe(old, now);

        Assert.Matches($@"limit300=1.*\({old.Length} bytes\) -> .*limit300=2.*\({now.Length} bytes\)", shown);
        Assert.EndsWith($", apart from the line endings ({endings})", shown);
        Assert.Equal($"only the line endings differ ({endings})", Describe(old, Text(after.Split('|'), 1)));
    }

    [Fact]
    public void Unchanged_line_endings_are_shown_as_they_are()
    {
        var lines = string.Concat(Enumerable.Range(0, 500).Select(n => $"limit{n}=1;\r\n"));

        var shown = Describe($"a=1\r\n{lines}b=1", $"a=2\r\n{lines}b=2");

        Assert.Contains("a=2\\u000d\\u000a", shown);
        Assert.DoesNotContain("line endings", shown);
    }

    [Fact]
    public void Changes_that_fit_one_excerpt_keep_the_text_between_them()
    {
        var shown = Describe($"{"1",100}{"1",300}{"",100}", $"{"2",100}{"2",300}{"",100}");

        static string Excerpt(int n) => $"...\"{n,21}{n,300}{"",20}\"... (500 bytes)";
        Assert.Equal($"{Excerpt(1)} -> {Excerpt(2)}", shown);
    }

    [Fact]
    public void Large_unrelated_values_are_compared_within_bounds()
    {
        var random = new Random(1);
        var (old, now) = (random.GetItems("abcdefgh"u8, 1 << 20), random.GetItems("abcdefgh"u8, 1 << 20));
        var before = GC.GetAllocatedBytesForCurrentThread();

        var shown = ValueChange.Describe(old, now);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1 << 20);
        Assert.InRange(shown.Length, 0, 5000);
        Assert.Contains("more characters", shown);
    }

    private static string Describe(string from, string to) =>
        ValueChange.Describe(Encoding.UTF8.GetBytes(from), Encoding.UTF8.GetBytes(to));

    private async Task<int> SetAsync(string line) =>
        (await InProcessCommand.RunAsync(["set", "--servers", server.Address, .. line.Split(' ')])).ExitCode;
}
