using System.Text;

namespace Akka.Zab.Server.Tests.Settings;

/// <summary>Settings files in Latin-1 or GBK: only a value that the server uses must be decodable.</summary>
public sealed class UndecodableTextTests : IDisposable
{
    // Each character stands for one byte. The last byte of the GBK text is that of a backslash.
    private const string Latin1 = "Größe", Gbk = "\u00ca\u00fd\u00be\u00dd\u00d5\\";

    private readonly FolderOfFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("zoo.cfg", $"# {Latin1}\ntickTime=500\n")]
    [InlineData("zoo.cfg", $"# {Gbk}\ntickTime=500\n")]
    [InlineData("zoo.cfg", $"\u00ef\u00bb\u00bf! {Latin1}\r\ntickTime=500\r\n")]
    [InlineData("zoo.cfg", $"owner={Latin1}\n{Latin1}=1\ntickTime=500\n")]
    [InlineData("zab.conf", $"# {Gbk}\nakka.zab.tick-time = 500ms // {Latin1}\n")]
    public void A_comment_or_an_ignored_line_may_have_any_bytes(string name, string bytes) =>
        Assert.Equal(500, FolderOfFiles.Read(Write(name, bytes)).Settings.TickMs);

    [Theory]
    [InlineData("zoo.cfg", $"tickTime=500\ndataDir=/srv/{Latin1}\n")]
    [InlineData("zoo.cfg", $"tickTime=500\nssl.keyStore.password={Latin1}\n")]
    [InlineData("zab.conf", $"# folder\nakka.zab.data-dir = \"/srv/{Latin1}\"\n")]
    [InlineData("zab.conf", $"# folder\nakka.zab.data-dir = /srv/{Latin1}\n")]
    [InlineData("zab.conf", $"# folder\nakka.zab.data-dir = \"\"\"/srv/{Latin1}\"\"\"\n")]
    [InlineData("zab.conf", $"akka.zab.secret = abcdefghijklmnop\nakka.zab.secret = ${{?{Latin1}}}\n")]
    public void A_used_value_that_is_not_UTF_8_is_refused_with_its_line(string name, string bytes)
    {
        var refusal = FolderOfFiles.Refusal(Write(name, bytes));

        Assert.Contains($"{name}, line 2", refusal);
        Assert.Contains("Save the file as UTF-8", refusal);
    }

    [Fact]
    public void A_password_file_that_is_not_UTF_8_is_refused()
    {
        var (store, password) = (Write("own.p12", "key"), Write("password", Latin1));
        var file = _files.Write(
            "zoo.cfg", $"secureClientPort=2281\nssl.keyStore.location={store}\nssl.keyStore.passwordPath={password}\n");

        Assert.Contains("Save the file as UTF-8", FolderOfFiles.Refusal(file));
    }

    [Theory]
    [InlineData("utf-8"), InlineData("utf-16"), InlineData("utf-16BE"), InlineData("utf-32")]
    public void A_byte_order_mark_names_the_encoding(string encoding)
    {
        var file = _files.Write("zoo.cfg", Encoding.GetEncoding(encoding).GetBytes($"\uFEFFdataDir={Latin1}\r\n"));

        Assert.EndsWith(Latin1, FolderOfFiles.Read(file).Settings.DataFolder);
    }

    [Fact]
    public void UTF_16_without_a_byte_order_mark_is_refused_with_its_cause()
    {
        var file = _files.Write("zoo.cfg", Encoding.Unicode.GetBytes("tickTime=500\n"));

        Assert.Contains("without a byte-order mark", FolderOfFiles.Refusal(file));
    }

    private string Write(string name, string bytes) => _files.Write(name, Encoding.Latin1.GetBytes(bytes));
}
