using TimeZoneConverter;

namespace Akka.Zab.Admin.Znodes;

/// <summary>A time zone, with a name that does not depend on the server's operating system.</summary>
internal sealed record NamedZone(string Name, TimeZoneInfo Rules)
{
    /// <summary>Finds a zone by its IANA or Windows name; null means UTC.</summary>
    /// <remarks>.NET translates between the two only with ICU, which the server does not load.</remarks>
    /// <exception cref="FormatException">The zone is unknown.</exception>
    public static NamedZone Find(string? name) =>
        TimeZoneInfo.TryFindSystemTimeZoneById(name ??= "UTC", out var zone) ? new(zone.Id, zone)
        : (TZConvert.TryIanaToWindows(name, out var other) || TZConvert.TryWindowsToIana(name, out other))
            && TimeZoneInfo.TryFindSystemTimeZoneById(other, out zone) ? new(name, zone)
        : throw new FormatException(
            "\"zone\" must be a time zone that the server knows, such as UTC or Europe/Berlin.");
}
