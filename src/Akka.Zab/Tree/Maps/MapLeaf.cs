namespace Akka.Zab.Tree;

/// <summary>A page that holds items.</summary>
internal sealed class MapLeaf<TItem, TKey>(object owner, KeyedSlots<TItem, TKey> items) : MapPage<TItem, TKey>(owner)
    where TItem : struct, IKeyed<TKey>
    where TKey : struct, IKey<TKey>
{
    public KeyedSlots<TItem, TKey> Items = items;

    /// <summary>
    /// The cached size of this page in a snapshot; null until it is computed. Only committed pages are measured, and an
    /// edit changes a copy, so the value is never stale.
    /// </summary>
    public PageWeight? Weight;

    public override int Count => Items.Count;

    public override TKey FirstKey => Items[0].Key;

    public override MapPage<TItem, TKey> OwnedBy(object owner) =>
        ReferenceEquals(Owner, owner) ? this : new MapLeaf<TItem, TKey>(owner, Items.Copy());

    /// <summary>As <see cref="MapPage{TItem,TKey}.Add"/>.</summary>
    public bool AddHere<TProbe>(
        in TItem item, scoped TProbe probe, object owner, bool isLast, out MapPage<TItem, TKey>? right)
        where TProbe : struct, IProbe<TKey>, allows ref struct
    {
        right = null;
        var index = Items.Search(probe, out var found);
        if (found)
            return false;
        if (Items.IsFull)
            right = new MapLeaf<TItem, TKey>(owner, Split(ref Items, index, item, isLast));
        else
            Items.Insert(index, item);
        return true;
    }

    /// <summary>As <see cref="MapPage{TItem,TKey}.Remove"/>.</summary>
    public bool RemoveHere<TProbe>(scoped TProbe probe)
        where TProbe : struct, IProbe<TKey>, allows ref struct
    {
        var index = Items.Search(probe, out var found);
        if (found)
            Items.RemoveAt(index);
        return found;
    }

    public override void Append(MapPage<TItem, TKey> right, TKey from) =>
        Items.Append(((MapLeaf<TItem, TKey>)right).Items);
}
