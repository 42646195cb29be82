using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Client.Subtrees;

namespace Akka.Zab.Server.Tests.Znodes;

/// <summary>The JSON format of <c>zab export</c>.</summary>
public sealed class ExportFileTests
{
    /// <summary>A file of version 1, which every later release must read.</summary>
    private const string Version1 = """
        {
          "format": "zab-export",
          "version": 1,
          "root": "/a",
          "znodes": [
            {
              "path": "/a",
              "type": "container",
              "text": null,
              "acl": [
                "world:anyone:r"
              ]
            },
            {
              "path": "/a/b",
              "type": "ttl",
              "ttlMs": 5000,
              "text": "größe\r\n",
              "acl": [
                "digest:ops:a+b=:rwcda",
                "ip:::1:ca"
              ]
            },
            {
              "path": "/a/b/c",
              "type": "persistent",
              "base64": "/wA=",
              "acl": [
                "world:anyone:rw"
              ]
            }
          ]
        }

        """;

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("utf-32")]
    public async Task A_file_is_read_in_any_Unicode_encoding_and_saved_unchanged(string name)
    {
        foreach (var mark in name == "utf-8" ? ["", "\uFEFF"] : new[] { "\uFEFF" })
        {
            var export = await LoadAsync(Encoding.GetEncoding(name).GetBytes(mark + Version1.ReplaceLineEndings("\r\n")));

            Assert.Equal([null, "größe\r\n"u8.ToArray(), [0xFF, 0]], export.Znodes.Select(znode => znode.Data));
            Assert.Equal(
                [new(Permissions.All, "digest", "ops:a+b="), new(Permissions.Create | Permissions.Admin, "ip", "::1")],
                export.Znodes.ElementAt(1).Acl);
            using var saved = new MemoryStream();
            await export.SaveAsync(saved);
            Assert.Equal(Version1.ReplaceLineEndings("\n"), Encoding.UTF8.GetString(saved.ToArray()));
        }
    }

    [Theory]
    [InlineData("zab-export", "other", "not an export")]
    [InlineData("\"version\": 1", "\"new\": [], \"version\": 2", "version is 2")]
    [InlineData("\"version\": 1,", "\"version\": 1", "line 4")]
    [InlineData("\"text\": null", "\"txt\": null", "/a: The field \"txt\" is unknown")]
    [InlineData("\"text\": null,", "", "/a: The znode needs either")]
    [InlineData("\"text\": null", "\"text\": null, \"text\": \"\"", "line 9")]
    [InlineData("/wA=", "!", "znodes[2].base64")]
    [InlineData("/a/b/c", "/a/b", "listed twice")]
    [InlineData("/a/b/c", "/a/x/c", "parent is not in the file")]
    [InlineData("/a/b/c", "/ab", "outside the root")]
    [InlineData("/a/b/c", "/a/..", "Entry 3")]
    [InlineData("container", "ephemeral", "parent is ephemeral")]
    [InlineData("container", "folder", "must be one of")]
    [InlineData("5000", "0", "ttlMs")]
    [InlineData(":ca", ":cx", "SCHEME:ID:PERMISSIONS")]
    public async Task An_invalid_file_is_refused_with_the_cause(string part, string replacement, string cause) =>
        Assert.Contains(cause, await RefusalAsync(Encoding.UTF8.GetBytes(Version1.Replace(part, replacement))));

    [Fact]
    public async Task Fields_and_entries_may_be_in_any_order()
    {
        string[] paths = ["/a-b", "/a/b", "/", "/a"];
        var entries = paths.Select(path => $$"""{ "acl": ["world:anyone:r"], "text": "", "type": "unknown", "path": "{{path}}" }""");
        using var export = await LoadAsync(Encoding.UTF8.GetBytes(
            $$"""{ "znodes": [{{string.Join(',', entries)}}], "root": "/", "version": 1, "format": "zab-export" }"""));
        Assert.Equal(["/", "/a", "/a/b", "/a-b"], export.Znodes.Select(znode => znode.Path));
    }

    [Fact]
    public async Task Empty_truncated_and_Latin_1_files_are_refused()
    {
        Assert.Contains("empty", await RefusalAsync([]));
        Assert.Contains("Invalid JSON", await RefusalAsync(Encoding.UTF8.GetBytes(Version1[..^8])));
        Assert.Contains("not valid UTF-8", await RefusalAsync(Encoding.Latin1.GetBytes(Version1)));
        Assert.Contains("without a byte-order mark", await RefusalAsync(Encoding.Unicode.GetBytes(Version1)));
    }

    private static Task<SubtreeExport> LoadAsync(byte[] file) => SubtreeExport.LoadAsync(new MemoryStream(file));

    private static async Task<string> RefusalAsync(byte[] file) =>
        (await Assert.ThrowsAsync<InvalidDataException>(() => LoadAsync(file))).Message;
}
