using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace Akka.Zab.Hosting;

/// <summary>Formats and escapes values for HOCON.</summary>
internal static class HoconText
{
    public static string Of(string text) => $"\"{JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";

    public static string Of(IEnumerable<string> texts) => $"[{string.Join(", ", texts.Select(Of))}]";

    public static string Of(TimeSpan time) => string.Create(CultureInfo.InvariantCulture, $"{(long)time.TotalMilliseconds}ms");
}
