using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlDotNet.Serialization;

namespace Akka.Zab.Repo.Tests.Containers;

/// <summary>A part of a YAML file. A missing one is empty.</summary>
internal sealed class YamlValue(object? value)
{
    public string Text => (string?)value ?? "";

    public IEnumerable<YamlValue> Items => ((List<object>?)value ?? []).Select(item => new YamlValue(item));

    public string[] Texts => [.. Items.Select(item => item.Text)];

    public IEnumerable<string> Keys => Map.Keys.Cast<string>();

    /// <summary>The name of a Kubernetes object.</summary>
    public string Name => this["metadata"]["name"].Text;

    public Dictionary<string, string> Entries => Keys.ToDictionary(key => key, key => this[key].Text);

    private Dictionary<object, object> Map => (Dictionary<object, object>?)value ?? [];

    public YamlValue this[string key] => new(Map.GetValueOrDefault(key));

    /// <summary>Returns the documents of a file in <c>hocon/</c>.</summary>
    public static IEnumerable<YamlValue> Read(string file) =>
        Parse(File.ReadAllText(Path.Combine(Repository.Hocon, file)));

    /// <summary>Returns the documents of a text, which may be JSON.</summary>
    public static IEnumerable<YamlValue> Parse(string text)
    {
        var parser = new MergingParser(new Parser(new StringReader(text)));
        parser.Consume<StreamStart>();
        while (parser.Accept<DocumentStart>(out _)) yield return new(new Deserializer().Deserialize(parser));
    }
}
