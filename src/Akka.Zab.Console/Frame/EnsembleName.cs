namespace Akka.Zab.Pages.Frame;

/// <summary>The name by which the header tells one ensemble from another.</summary>
internal static class EnsembleName
{
    /// <summary>Returns the configured name; otherwise the members' hosts, or the machine's name if they have none.</summary>
    public static string Of(string name, IEnumerable<string> hosts, string machine) => !string.IsNullOrWhiteSpace(name)
        ? name
        : string.Join(", ", hosts.Where(static host => host.Length > 0).Distinct().Order(StringComparer.Ordinal).DefaultIfEmpty(machine));
}
