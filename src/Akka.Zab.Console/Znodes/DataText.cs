using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace Akka.Zab.Pages.Znodes;

/// <summary>The format in which znode data is shown.</summary>
internal enum DataForm
{
    /// <summary>Indented JSON with highlighted property names.</summary>
    Json,

    /// <summary>Plain text.</summary>
    Text,

    /// <summary>A hex dump.</summary>
    Hex,
}

/// <summary>A line of output, split around its highlighted part.</summary>
internal readonly record struct DataLine(string Before, string Marked, string After)
{
    public DataLine(string text) : this("", "", text)
    {
    }

    public string Text => Before + Marked + After;
}

/// <summary>Formats a znode's data for display.</summary>
internal static class DataText
{
    /// <summary>The maximum number of bytes shown, to keep the page small.</summary>
    public const int MaxBytes = 64 << 10;

    /// <summary>The maximum number of lines that each get an element, and with it highlighting and a line number.</summary>
    private const int MaxElements = 500;

    /// <summary>The most characters that indenting may add. Deep nesting makes a value 60 times longer.</summary>
    private const int MaxIndentation = 8 * MaxBytes;

    private const int PerLine = 16;

    private static readonly JsonSerializerOptions _indented =
        new() { WriteIndented = true, NewLine = "\n", Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Decodes the data as text; returns null for binary data.</summary>
    public static string? TryText(byte[] data) => StoredText.Of(data)?.Text;

    /// <summary>Returns why the editor could not hold the data without loss; null if it can.</summary>
    public static string? EditRefusal(byte[] data) =>
        data.Length > MaxBytes ? "Too large for the editor: download it, and upload the changed file."
        : TryText(data) is null ? "Not text that the editor can keep intact: download it, and upload the changed file."
        : null;

    /// <summary>Returns the most readable format for the data.</summary>
    public static DataForm FormOf(byte[] data) =>
        TryText(data) is not { } text ? DataForm.Hex : IndentationOf(text) is null ? DataForm.Text : DataForm.Json;

    /// <summary>Formats the data. JSON that is invalid or too long when indented falls back to plain text.</summary>
    public static IReadOnlyList<DataLine> Lines(byte[] data, DataForm form)
    {
        var shown = data.Length > MaxBytes ? data[..MaxBytes] : data;
        if (form == DataForm.Hex) return Hex(shown);
        if (form == DataForm.Json && data.Length <= MaxBytes && TryText(data) is { } all && Indent(all) is { } json)
            return [.. json.Split('\n').Select(Mark)];
        // Truncation may split a character, so invalid bytes are tolerated.
        return [.. LineEndings.Normalize(StoredText.Lossy(shown)).Split('\n').Select(static line => new DataLine(line))];
    }

    /// <summary>
    /// Formats the data as the page's elements: one per line, or one for all lines of a long value. MudBlazor's sibling
    /// selectors make the browser's time grow with the square of the number of elements.
    /// </summary>
    public static IReadOnlyList<DataLine> Elements(byte[] data, DataForm form)
    {
        var lines = Lines(data, form);
        return lines.Count <= MaxElements ? lines : [new DataLine(string.Join('\n', lines.Select(static line => line.Text)))];
    }

    /// <summary>Says where an edit breaks a JSON object or array; null if it does not.</summary>
    public static string? BrokenJson(string before, string edited)
    {
        if (IndentationOf(before) is null) return null;
        try
        {
            for (var json = new Utf8JsonReader(Encoding.UTF8.GetBytes(edited)); json.Read();) json.Skip();
            return null;
        }
        catch (JsonException e)
        {
            return $"The stored value is valid JSON, but yours has an error in line {e.LineNumber + 1}.";
        }
    }

    private static string? Indent(string text)
    {
        if (IndentationOf(text) is not <= MaxIndentation) return null;
        using var json = JsonDocument.Parse(text);
        return JsonEscapes.OnlyInvisible(JsonSerializer.Serialize(json.RootElement, _indented));
    }

    /// <summary>
    /// Returns how many characters indenting would add at most; null if the text is not a JSON object or array. It
    /// builds no document, which takes 12 bytes for each token.
    /// </summary>
    private static long? IndentationOf(string text)
    {
        // A bare number is valid JSON too, but reads better as text.
        if (text.AsSpan().TrimStart() is not ['{' or '[', ..]) return null;
        try
        {
            var (characters, isProperty) = (0L, false);
            for (var json = new Utf8JsonReader(Encoding.UTF8.GetBytes(text)); json.Read();)
            {
                if (json.ValueIsEscaped) _ = json.GetString();
                characters += 1 + (isProperty ? 0 : 2 * json.CurrentDepth);
                isProperty = json.TokenType == JsonTokenType.PropertyName;
            }
            return characters;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            // The parser accepts an escaped lone surrogate, which then cannot be decoded.
            return null;
        }
    }

    private static DataLine Mark(string line)
    {
        var begin = line.Length - line.AsSpan().TrimStart().Length;
        var end = line.IndexOf("\": ", begin, StringComparison.Ordinal);
        return begin < line.Length && line[begin] == '"' && end > begin
            ? new DataLine(line[..begin], line[begin..(end + 1)], line[(end + 1)..]) : new DataLine(line);
    }

    private static List<DataLine> Hex(byte[] data)
    {
        var lines = new List<DataLine>();
        for (var at = 0; at < data.Length; at += PerLine)
        {
            var part = data.AsSpan(at, Math.Min(PerLine, data.Length - at)).ToArray();
            var letters = string.Concat(part.Select(static one => one is > 31 and < 127 ? (char)one : '·'));
            var bytes = string.Join(' ', part.Select(static one => one.ToString("x2", CultureInfo.InvariantCulture)));
            lines.Add(new DataLine("", at.ToString("x4", CultureInfo.InvariantCulture), $"  {bytes,-47}  {letters}"));
        }
        return lines;
    }
}
