namespace Akka.Zab.Extensions.Tests.Scheduling;

/// <summary>Finds time zones by their IANA names, which Windows does not know with invariant globalization.</summary>
internal static class Zones
{
    private static readonly Dictionary<string, string> WindowsIds = new()
    {
        ["America/New_York"] = "Eastern Standard Time",
        ["Australia/Sydney"] = "AUS Eastern Standard Time",
        ["Europe/Berlin"] = "W. Europe Standard Time",
        ["Europe/Dublin"] = "GMT Standard Time",
        ["Europe/London"] = "GMT Standard Time",
    };

    public static TimeZoneInfo Find(string id) =>
        TimeZoneInfo.FindSystemTimeZoneById(OperatingSystem.IsWindows() ? WindowsIds[id] : id);
}
