using System.Text;

namespace Akka.Zab.Server.Configuration.Hocon;

/// <summary>Writes settings as HOCON that leaves nothing to chance: every text in quotation marks.</summary>
internal static class HoconWriter
{
    /// <summary>The text, with a line feed after the last line.</summary>
    public static string Write(SectionSetting settings)
    {
        var text = new StringBuilder();
        WriteItems(text, settings, 0);
        return text.ToString();
    }

    /// <summary>One value, on one line.</summary>
    public static string Write(Setting value) => value switch
    {
        TextSetting text => IsPlain(text.Text) ? text.Text : Quote(text.Text),
        ListSetting list => $"[{string.Join(", ", list.Elements.Select(Write))}]",
        SectionSetting section => $"{{ {string.Join(", ", section.Items.Select(item => $"{Name(item.Key)} = {Write(item.Value)}"))} }}",
        _ => "",
    };

    static void WriteItems(StringBuilder text, SectionSetting section, int depth)
    {
        var indent = new string(' ', 2 * depth);
        foreach (var (name, item) in section.Items)
        {
            // A section of one is written with a dot.
            var (path, value) = (Name(name), item);
            while (value is SectionSetting { Items.Count: 1 } only)
                (path, value) = ($"{path}.{Name(only.Items.GetAt(0).Key)}", only.Items.GetAt(0).Value);
            switch (value)
            {
                case SectionSetting inner:
                    text.Append(indent).Append(path).Append(" {\n");
                    WriteItems(text, inner, depth + 1);
                    text.Append(indent).Append("}\n");
                    break;
                case ListSetting { Elements: [SectionSetting, ..] } list:
                    text.Append(indent).Append(path).Append(" = [\n");
                    foreach (var element in list.Elements) text.Append(indent).Append("  ").Append(Write(element)).Append('\n');
                    text.Append(indent).Append("]\n");
                    break;
                default:
                    text.Append(indent).Append(path).Append(" = ").Append(Write(value)).Append('\n');
                    break;
            }
        }
    }

    static string Name(string name) => name.Length > 0 && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_') ? name : Quote(name);

    static bool IsPlain(string text) =>
        text.Length > 0 && text != "null" && text.All(c => char.IsAsciiLetterOrDigit(c) || c == '-') && text[0] != '-';

    static string Quote(string text)
    {
        var quoted = new StringBuilder("\"");
        foreach (var c in text)
        {
            quoted.Append(c switch
            {
                '"' => "\\\"",
                '\\' => "\\\\",
                '\n' => "\\n",
                '\r' => "\\r",
                '\t' => "\\t",
                _ when char.IsControl(c) => $"\\u{(int)c:x4}",
                _ => $"{c}",
            });
        }
        return quoted.Append('"').ToString();
    }
}
