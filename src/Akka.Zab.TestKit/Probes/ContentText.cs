using System.Collections;
using System.Globalization;
using Akka.Zab.Client;

namespace Akka.Zab.TestKit.Probes;

/// <summary>Prints and compares requests and replies by content. As records, they compare their arrays and lists by reference.</summary>
internal static class ContentText
{
    public static string Of(object? value) => value switch
    {
        null => "null",
        string text => $"\"{text}\"",
        byte[] bytes => $"0x{Convert.ToHexStringLower(bytes)}",
        IEnumerable items => $"[{string.Join(", ", items.Cast<object?>().Select(Of))}]",
        IZabMessage or PeerMessage => $"{value.GetType().Name} {{ {string.Join(", ", Properties(value))} }}",
        _ => Convert.ToString(value, CultureInfo.InvariantCulture) ?? "",
    };

    public static bool AreEqual(object one, object? other) => Of(one) == Of(other);

    public static int HashOf(object value) => Of(value).GetHashCode(StringComparison.Ordinal);

    private static IEnumerable<string> Properties(object value) => value.GetType().GetProperties()
        .Where(static property => property.GetMethod is { IsStatic: false })
        .Select(property => $"{property.Name} = {Of(property.GetValue(value))}");
}
