using Akka.Configuration;
using Akka.Configuration.Hocon;

namespace Akka.Zab.Server.Configuration.Hocon;

/// <summary>A resolved setting: a string, a list or a section.</summary>
/// <param name="Location">Where it was set.</param>
internal abstract record Setting(Location Location)
{
    /// <summary>Converts the setting to Akka.NET's tree directly, so that no value is parsed a second time.</summary>
    public abstract HoconValue ToAkka();

    protected static HoconValue Value(IHoconElement element)
    {
        var value = new HoconValue();
        value.AppendValue(element);
        return value;
    }
}

internal sealed record TextSetting(Location Location, string Text) : Setting(Location)
{
    public override HoconValue ToAkka() => Value(new HoconLiteral { Value = Text });
}

internal sealed record ListSetting(Location Location, IReadOnlyList<Setting> Elements) : Setting(Location)
{
    public override HoconValue ToAkka()
    {
        var list = new HoconArray();
        list.AddRange(Elements.Select(element => element.ToAkka()));
        return Value(list);
    }
}

/// <param name="Location">Where it was opened first.</param>
/// <param name="Items">The section's items, in file order.</param>
internal sealed record SectionSetting(Location Location, OrderedDictionary<string, Setting> Items) : Setting(Location)
{
    /// <summary>True if a null came before this section, so that it replaces earlier ones.</summary>
    public bool FollowsNull { get; init; }

    public static SectionSetting Empty(Location location) => new(location, new OrderedDictionary<string, Setting>(StringComparer.Ordinal));

    public override HoconValue ToAkka()
    {
        var section = new HoconObject();
        foreach (var (name, item) in Items) section.Items[name] = item.ToAkka();
        return Value(section);
    }

    public Config ToConfig() => new(new HoconRoot(ToAkka()));

    /// <summary>Returns the setting at a path, or null.</summary>
    public Setting? Find(params ReadOnlySpan<string> path)
    {
        Setting? found = this;
        foreach (var name in path) found = (found as SectionSetting)?.Items.GetValueOrDefault(name);
        return found;
    }

    /// <summary>Returns all strings and lists with their paths, in file order.</summary>
    public IEnumerable<(string[] Path, Setting Value)> Leaves() => Items.SelectMany(
        static item => item.Value is SectionSetting section ? section.Leaves() : [([], item.Value)],
        static (item, leaf) => ((string[])[item.Key, .. leaf.Path], leaf.Value));

    /// <summary>Returns these settings without the one at a path.</summary>
    public SectionSetting Without(ReadOnlySpan<string> path)
    {
        var items = new OrderedDictionary<string, Setting>(Items, StringComparer.Ordinal);
        if (path.Length == 1) items.Remove(path[0]);
        else if (items.GetValueOrDefault(path[0]) is SectionSetting inner) items[path[0]] = inner.Without(path[1..]);
        return this with { Items = items };
    }

    /// <summary>Merges these settings over others. Sections are merged, and all other values are replaced.</summary>
    public SectionSetting Over(SectionSetting other)
    {
        if (FollowsNull) return this;
        var items = new OrderedDictionary<string, Setting>(other.Items, StringComparer.Ordinal);
        foreach (var (name, item) in Items)
        {
            items[name] = item is SectionSetting section && items.GetValueOrDefault(name) is SectionSetting below
                ? section.Over(below)
                : item;
        }
        return other with { Items = items };
    }
}
