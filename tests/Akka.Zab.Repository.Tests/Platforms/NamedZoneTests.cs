using Akka.Zab.Admin.Znodes;

namespace Akka.Zab.Repo.Tests.Platforms;

public sealed class NamedZoneTests
{
    [Theory]
    [InlineData("Europe/Berlin", 2)]
    [InlineData("W. Europe Standard Time", 2)]
    [InlineData("Asia/Kolkata", 5.5)]
    [InlineData(null, 0)]
    public void Every_system_knows_a_zone_by_both_of_its_names(string? name, double hours)
    {
        var zone = NamedZone.Find(name);

        Assert.Equal(name ?? "UTC", zone.Name);
        Assert.Equal(hours, zone.Rules.GetUtcOffset(new DateTimeOffset(2020, 7, 1, 0, 0, 0, default)).TotalHours);
    }

    [Theory]
    [InlineData("Europe/Nowhere")]
    [InlineData("")]
    public void An_unknown_zone_is_refused(string name) => Assert.Throws<FormatException>(() => NamedZone.Find(name));
}
