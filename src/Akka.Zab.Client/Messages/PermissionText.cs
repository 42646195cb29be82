namespace Akka.Zab.Client;

/// <summary>Permissions as letters.</summary>
internal static class PermissionText
{
    /// <summary>The order of ZooKeeper's shell.</summary>
    public const string ShellOrder = "cdrwa";

    /// <summary>The order of the permissions' bits.</summary>
    public const string BitOrder = "rwcda";

    public static string Format(Permissions permissions, string order = ShellOrder) =>
        string.Concat(order.Where(letter => permissions.HasFlag(Of(letter))));

    /// <summary>Parses letters in any order; returns null if one is unknown.</summary>
    public static Permissions? Parse(string letters) => letters.All(BitOrder.Contains)
        ? letters.Aggregate(Permissions.None, static (all, letter) => all | Of(letter))
        : null;

    private static Permissions Of(char letter) =>
        (Permissions)(1 << BitOrder.IndexOf(letter, StringComparison.Ordinal));
}
