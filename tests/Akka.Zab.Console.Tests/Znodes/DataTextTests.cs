using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Pages.Znodes;

namespace Akka.Zab.Pages.Tests.Znodes;

/// <summary>How data and permissions are shown.</summary>
public sealed class DataTextTests
{
    [Theory]
    [InlineData("{}", "{", true)]
    [InlineData("[1]", "", true)]
    [InlineData("{}", "null", false)]
    [InlineData("{", "{{", false)]
    [InlineData("5", "five", false)]
    public void Only_an_edit_that_breaks_valid_JSON_is_questioned(string before, string edited, bool asks) =>
        Assert.Equal(asks, DataText.BrokenJson(before, edited) is not null);

    [Theory]
    [InlineData("""{"a":1}""", "Json")]
    [InlineData("[1, 2]", "Json")]
    [InlineData("42", "Text")]
    [InlineData("{broken", "Text")]
    [InlineData("a\0b", "Hex")]
    public void The_most_readable_format_is_the_default(string data, string form) =>
        Assert.Equal(form, $"{DataText.FormOf(Encoding.UTF8.GetBytes(data))}");

    [Fact]
    public void Names_in_json_are_marked() => Assert.Equal(
        [new DataLine("{"), new DataLine("  ", "\"a<b>\"", ": \"é\""), new DataLine("}")],
        DataText.Lines("""{"a<b>":"é"}"""u8.ToArray(), DataForm.Json));

    [Theory]
    [InlineData("\U0001F600 \U00020BB7 \U0001D11E")]
    [InlineData("\U0001F469\u200D\U0001F4BB \u2764\uFE0F")]
    [InlineData("\U0001F3F4\U000E0067\U000E0062\U000E0073\U000E0063\U000E0074\U000E007F")]
    [InlineData("\u65E5\u3000\u672C \u0645\u06CC\u200C\u0631\u0648\u0645")]
    public void JSON_shows_visible_characters_however_they_are_stored(string text)
    {
        Assert.Equal(text, ShownAsJson(text));
        Assert.Equal(text, ShownAsJson(System.Text.Json.JsonEncodedText.Encode(text).Value));
    }

    [Theory]
    [InlineData("a\u202Eb\u2066c\u200F\u061C", @"a\u202Eb\u2066c\u200F\u061C")]
    [InlineData("a\u200Db\u200B\u00A0\uFEFF\u2028", @"a\u200Db\u200B\u00A0\uFEFF\u2028")]
    [InlineData("\U0001F600\U000E0067", "\U0001F600" + @"\uDB40\uDC67")]
    [InlineData(@"\u0000\u001b\u007f\u0085\n", @"\u0000\u001B\u007F\u0085\n")]
    [InlineData(@"\\u00E9 \\\u00E9", @"\\u00E9 \\é")]
    public void JSON_shows_invisible_characters_as_escapes(string stored, string shown) =>
        Assert.Equal(shown, ShownAsJson(stored));

    private static string ShownAsJson(string text) =>
        DataText.Lines(Encoding.UTF8.GetBytes($"[\"{text}\"]"), DataForm.Json)[1].Text[3..^1];

    [Fact]
    public void A_hex_dump_includes_printable_characters() => Assert.Equal(
        [new DataLine("", "0000", $"  00 41 ff{new string(' ', 41)}·A·")], DataText.Lines([0, 0x41, 0xff], DataForm.Hex));

    [Fact]
    public void Invalid_json_falls_back_to_text() =>
        Assert.Equal([new DataLine("one"), new DataLine("two")], DataText.Lines("one\r\ntwo"u8.ToArray(), DataForm.Json));

    [Theory]
    [InlineData("Json")]
    [InlineData("Text")]
    [InlineData("Hex")]
    public void A_long_value_is_one_element_with_all_of_its_lines(string name)
    {
        var (form, data) = (Enum.Parse<DataForm>(name), Encoding.UTF8.GetBytes($"[{string.Join(",\n", Enumerable.Range(0, 5000))}]"));

        var element = Assert.Single(DataText.Elements(data, form));

        Assert.Equal(DataText.Lines(data, form).Select(static line => line.Text), element.Text.Split('\n'));
    }

    [Fact]
    public void A_short_value_has_an_element_per_line() => Assert.Equal(3, DataText.Elements("[1]"u8.ToArray(), DataForm.Json).Count);

    [Fact]
    public void Permissions_are_spelled_out()
    {
        Assert.Equal(new AclText("Everyone", "read", "world:anyone:r"), AclText.Of(new Acl(Permissions.Read, "world", "anyone")));
        Assert.Equal(new AclText("bob", "everything", "digest:bob:cdrwa"), AclText.Of(new Acl(Permissions.All, "digest", "bob:secret")));
    }

    [Fact]
    public void A_znodes_ancestors_are_listed_from_the_root()
    {
        Assert.Equal(["/", "/config", "/config/orders"], TreeRow.Above("/config/orders/limits"));
        Assert.Empty(TreeRow.Above("/"));
    }

    [Theory]
    [InlineData(1, 500_000)]
    [InlineData(60, 500_000)]
    [InlineData(60, 30_000)]
    public void Many_small_JSON_values_cost_a_small_multiple_of_their_size(int depth, int count)
    {
        var text = $"{new string('[', depth)}{string.Join(',', Enumerable.Repeat(1, count))}{new string(']', depth)}";
        var data = Encoding.UTF8.GetBytes(text);
        DataText.Elements("[1]"u8.ToArray(), DataText.FormOf("[1]"u8.ToArray()));
        var before = GC.GetAllocatedBytesForCurrentThread();

        DataText.Elements(data, DataText.FormOf(data));
        DataText.BrokenJson(text, text);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 1, (10L * data.Length) + (1 << 20));
    }

    [Fact]
    public void The_longest_list_that_is_shown_is_still_indented()
    {
        var data = Encoding.UTF8.GetBytes($"{{\"a\":[{string.Join(',', Enumerable.Repeat(1, 32_000))}]}}");

        Assert.Equal(32_004, DataText.Lines(data, DataText.FormOf(data)).Count);
    }

    [Fact]
    public void JSON_with_a_lone_surrogate_is_text() =>
        Assert.Equal(DataForm.Text, DataText.FormOf("""["\ud800"]"""u8.ToArray()));
}
