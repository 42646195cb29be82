using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlDotNet.Serialization;

namespace Akka.Zab.Server.Tests.Containers;

/// <summary>A part of a YAML file. A missing one is empty.</summary>
internal sealed class YamlValue(object? value)
{
    public string Text => (string?)value ?? "";

    public IEnumerable<YamlValue> Items => ((List<object>?)value ?? []).Select(item => new YamlValue(item));

    public string[] Texts => [.. Items.Select(item => item.Text)];

    public IEnumerable<string> Keys => Map.Keys.Cast<string>();

    Dictionary<object, object> Map => (Dictionary<object, object>?)value ?? [];

    public YamlValue this[string key] => new(Map.GetValueOrDefault(key));

    /// <summary>Returns the documents of a file in <c>hocon/</c>.</summary>
    public static IEnumerable<YamlValue> Read(string file)
    {
        using var text = File.OpenText(Path.Combine(Repository.Hocon, file));
        var parser = new MergingParser(new Parser(text));
        parser.Consume<StreamStart>();
        while (parser.Accept<DocumentStart>(out _)) yield return new(new Deserializer().Deserialize(parser));
    }
}
