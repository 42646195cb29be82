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
    public void Any_bytes_are_decoded_as_a_text_file_would_be()
    {
        byte[][] marks = [[], [0xEF, 0xBB, 0xBF], [0xFF, 0xFE], [0xFE, 0xFF], [0xFF, 0xFE, 0, 0], [0, 0, 0xFE, 0xFF]];
        byte[] alphabet = [0, 0x41, 0xA4, 0xBB, 0xBF, 0xC3, 0xD8, 0xDC, 0xEF, 0xF0, 0xFE, 0xFF];
        var random = new Random(1);
        for (var i = 0; i < 20_000; i++)
        {
            byte[] data = [.. marks[i % marks.Length], .. random.GetItems(alphabet, random.Next(9))];
            using var file = new StreamReader(new MemoryStream(data));
            var hex = Convert.ToHexString(data);
            Assert.Equal((hex, file.ReadToEnd()), (hex, ZnodeText.Read(data)));
        }
    }

    [Theory]
    [InlineData("us-ascii")]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public void A_short_value_needs_no_buffers(string encodingName)
    {
        var encoding = Encoding.GetEncoding(encodingName);
        byte[] data = [.. encoding.GetPreamble(), .. encoding.GetBytes("db1.example.com\n")];
        Assert.Equal("db1.example.com", ZnodeText.Read(data));

        var before = GC.GetAllocatedBytesForCurrentThread();
        ZnodeText.Read(data);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 200);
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
