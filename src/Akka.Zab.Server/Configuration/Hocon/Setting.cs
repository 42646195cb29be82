using Akka.Configuration;
using Akka.Configuration.Hocon;

namespace Akka.Zab.Server.Hocon;

/// <summary>A setting as it stands when everything is put together: a text, a list, or a section of others.</summary>
/// <param name="Place">Where it was set.</param>
internal abstract record Setting(Place Place)
{
    /// <summary>
    /// The same for Akka.NET, as a tree and not as text, so that nothing of it is read a second time.
    /// </summary>
    public abstract HoconValue ToAkka();

    protected static HoconValue Value(IHoconElement element)
    {
        var value = new HoconValue();
        value.AppendValue(element);
        return value;
    }
}

internal sealed record TextSetting(Place Place, string Text) : Setting(Place)
{
    public override HoconValue ToAkka() => Value(new HoconLiteral { Value = Text });
}

internal sealed record ListSetting(Place Place, IReadOnlyList<Setting> Elements) : Setting(Place)
{
    public override HoconValue ToAkka()
    {
        var list = new HoconArray();
        list.AddRange(Elements.Select(element => element.ToAkka()));
        return Value(list);
    }
}

/// <param name="Place">Where it was opened first.</param>
/// <param name="Items">What is in it, in the order of the file.</param>
internal sealed record SectionSetting(Place Place, OrderedDictionary<string, Setting> Items) : Setting(Place)
{
    public static SectionSetting Empty(Place place) => new(place, new OrderedDictionary<string, Setting>(StringComparer.Ordinal));

    public override HoconValue ToAkka()
    {
        var section = new HoconObject();
        foreach (var (name, item) in Items) section.Items[name] = item.ToAkka();
        return Value(section);
    }

    public Config ToConfig() => new(new HoconRoot(ToAkka()));

    /// <summary>What stands at a path; null if nothing does.</summary>
    public Setting? Find(params ReadOnlySpan<string> path)
    {
        Setting? found = this;
        foreach (var name in path) found = (found as SectionSetting)?.Items.GetValueOrDefault(name);
        return found;
    }

    /// <summary>These settings over others: sections are joined, everything else is replaced.</summary>
    public SectionSetting Over(SectionSetting other)
    {
        var items = new OrderedDictionary<string, Setting>(other.Items, StringComparer.Ordinal);
        foreach (var (name, item) in Items)
        {
            items[name] = item is SectionSetting section && items.GetValueOrDefault(name) is SectionSetting below
                ? section.Over(below)
                : item;
        }
        return new SectionSetting(other.Place, items);
    }
}
