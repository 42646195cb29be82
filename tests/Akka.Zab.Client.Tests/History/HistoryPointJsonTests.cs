using System.Text.Json;
using System.Text.Json.Serialization;
using JsonConvert = Newtonsoft.Json.JsonConvert;

namespace Akka.Zab.Client.Tests;

/// <summary>A stored point must not come back as zxid 0, because an undo to that deletes everything.</summary>
public sealed partial class HistoryPointJsonTests
{
    [Theory]
    [InlineData("0x0", """{"Zxid":0,"Time":null}""")]
    [InlineData("0x10000002a", """{"Zxid":4294967338,"Time":null}""")]
    [InlineData("2026-12-27T14:05:00+01:00", """{"Zxid":null,"Time":"2026-12-27T14:05:00+01:00"}""")]
    public void A_point_survives_a_round_trip(string text, string json)
    {
        var point = HistoryPoint.Parse(text, DateTimeOffset.UnixEpoch.AddYears(60), TimeZoneInfo.Utc);

        Assert.Equal(json, JsonSerializer.Serialize(point));
        Assert.Equal(point, JsonSerializer.Deserialize<HistoryPoint>(json));
        Assert.Equal(point, JsonSerializer.Deserialize(json, Generated.Default.HistoryPoint));
        Assert.Equal(point, JsonConvert.DeserializeObject<HistoryPoint>(JsonConvert.SerializeObject(point)));
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("""{"zxid":7}""")]
    [InlineData("""{"Zxid":-1}""")]
    [InlineData("""{"Zxid":7,"Time":"2026-12-27T14:05:00Z"}""")]
    public void Anything_else_is_refused(string json) =>
        Assert.ThrowsAny<ArgumentException>(() => JsonSerializer.Deserialize<HistoryPoint>(json));

    [JsonSerializable(typeof(HistoryPoint))]
    private sealed partial class Generated : JsonSerializerContext;
}
