using System.Buffers.Binary;
using System.Collections;
using Akka.Zab.Client;

namespace Akka.Zab.Tree;

/// <summary>
/// The names of a znode's children in one version of the tree. A short list keeps its encodings. A long one shares them
/// by weak reference, so that a crowd encodes it once, and slow readers of many versions retain no memory.
/// </summary>
/// <param name="children">Of a committed tree.</param>
internal sealed class ChildNames(OrderedMap<Znode, ZnodeHead> children) : IReadOnlyList<string>, IInPlace<string>
{
    private const int MostKept = 256;
    private const int MaxSharedBytes = 4 << 20;

    // Chunks stay off the large object heap, which only a full GC frees.
    private const int ChunkBytes = 64 << 10;

    // An array for a short list, and a weak reference to one for a long list.
    private object? sized, strings;
    private long sizedLength;
    private bool wasEncoded;

    /// <summary>Whether the list is so short that what is made of it is kept.</summary>
    public bool IsShort => Count <= MostKept;

    /// <summary>
    /// The names as ZooKeeper's clients get them: each after its length, in 4 bytes and big-endian. A short list is
    /// one chunk. For a long one, ask <see cref="ShouldShare"/> first.
    /// </summary>
    public ReadOnlyMemory<byte>[] Sized => Find<ReadOnlyMemory<byte>[]>(sized) ?? Keep(ref sized, MakeSized());

    /// <summary>The length of <see cref="Sized"/>, without creating it.</summary>
    public long SizedLength
    {
        get
        {
            var length = Volatile.Read(ref sizedLength);
            if (length > 0)
                return length;
            foreach (ref readonly var child in children)
                length += sizeof(int) + child.Head.Name.Length;
            Volatile.Write(ref sizedLength, length);
            return length;
        }
    }

    /// <summary>How many there are.</summary>
    public int Count => children.Count;

    /// <summary>By its place in the order of names; takes as long as the way there.</summary>
    public string this[int index] => this.ElementAt(index);

    /// <summary>The children themselves, for those who need no strings.</summary>
    public OrderedMapEnumerator<Znode, ZnodeHead> GetEnumerator() => children.GetEnumerator();

    /// <summary>As strings. Do not change them.</summary>
    public string[] ToArray() => Find<string[]>(strings) ?? Keep(ref strings, MakeStrings());

    /// <summary>
    /// True if a reply should copy <see cref="Sized"/> instead of walking the children. The first reply of a long list
    /// walks them, because most versions are listed only once.
    /// </summary>
    public bool ShouldShare() =>
        IsShort || (Interlocked.Exchange(ref wasEncoded, true) && SizedLength <= MaxSharedBytes);

    private static T? Find<T>(object? slot)
        where T : class => slot as T ?? (T?)((WeakReference?)slot)?.Target;

    private T Keep<T>(ref object? slot, T made)
        where T : class
    {
        slot = IsShort ? made : new WeakReference(made);
        return made;
    }

    private string[] MakeStrings()
    {
        var names = new string[children.Count];
        var count = 0;
        foreach (ref readonly var child in children)
            names[count++] = child.Head.NameString;
        return names;
    }

    private ReadOnlyMemory<byte>[] MakeSized()
    {
        var chunks = new List<ReadOnlyMemory<byte>>();
        var (left, used) = ((int)SizedLength, 0);
        var chunk = new byte[IsShort ? left : Math.Min(left, ChunkBytes)];
        foreach (ref readonly var child in children)
        {
            var name = child.Head.Name;
            var size = sizeof(int) + name.Length;
            if (used + size > chunk.Length)
            {
                chunks.Add(chunk.AsMemory(0, used));
                left -= used;
                (chunk, used) = (new byte[Math.Clamp(ChunkBytes, size, left)], 0);
            }

            BinaryPrimitives.WriteInt32BigEndian(chunk.AsSpan(used), name.Length);
            name.CopyTo(chunk.AsSpan(used + sizeof(int)));
            used += size;
        }

        return [.. chunks, chunk];
    }

    IEnumerator<string> IEnumerable<string>.GetEnumerator()
    {
        foreach (var child in children)
            yield return child.Head.NameString;
    }

    IEnumerator IEnumerable.GetEnumerator() => ((IEnumerable<string>)this).GetEnumerator();
}
