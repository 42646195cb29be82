using System.Text;

namespace Akka.Zab.Client.Tests;

/// <summary>Text copied into a znode from a file, in any encoding.</summary>
public class ZnodeTextTests
{
    [Theory]
    [InlineData("db1.example.com", "db1.example.com")]
    [InlineData("db1.example.com\n", "db1.example.com")]
    [InlineData("db1.example.com\r\n", "db1.example.com")]
    [InlineData("one\ntwo\n\n", "one\ntwo\n")]
    [InlineData(" a ", " a ")]
    [InlineData("\n", "")]
    [InlineData("", "")]
    public void The_final_line_break_is_ignored(string text, string value)
    {
        Assert.Equal(value, ZnodeText.Read(Encoding.UTF8.GetBytes(text)));
        Assert.Equal(value, ZnodeText.Read([.. Encoding.UTF8.GetPreamble(), .. Encoding.UTF8.GetBytes(text)]));
        Assert.Equal(value, ZnodeText.Read([.. Encoding.Unicode.GetPreamble(), .. Encoding.Unicode.GetBytes(text)]));
    }

    [Fact]
    public void JSON_is_read_without_its_byte_order_mark()
    {
        const string json = """{"MaxOrders":5}""";
        foreach (var encoding in (Encoding[])[new UTF8Encoding(false), Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode])
            Assert.Equal(json, Encoding.UTF8.GetString(ZnodeText.Json([.. encoding.GetPreamble(), .. encoding.GetBytes(json)])));
        Assert.True(ZnodeText.Json(null).IsEmpty);
        Assert.True(ZnodeText.Json([0xEF, 0xBB, 0xBF]).IsEmpty);
    }
}
