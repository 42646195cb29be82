using System.Buffers.Binary;
using System.Collections;
using Akka.Zab.Client;

namespace Akka.Zab.Tree;

/// <summary>
/// The names of a znode's children in the tree's own form: a long list of children takes no memory of its own, however
/// many clients ask for it and however slowly they read it. It holds the version of the tree that was asked. A short list,
/// which mostly is asked for again and again, is kept as those who ask need it.
/// </summary>
/// <param name="children">Of a committed tree.</param>
internal sealed class ChildNames(OrderedMap<Znode, ZnodeHead> children) : IReadOnlyList<string>, IInPlace<string>
{
    private const int MostKept = 256;

    private byte[]? sized;
    private string[]? strings;

    /// <summary>Whether the list is so short that what is made of it is kept.</summary>
    public bool IsShort => Count <= MostKept;

    /// <summary>
    /// The names of a short list one after the other, each after its length in 4 bytes, the highest first: as ZooKeeper's
    /// clients get them.
    /// </summary>
    public ReadOnlySpan<byte> Sized => sized ??= MakeSized();

    /// <summary>How many there are.</summary>
    public int Count => children.Count;

    /// <summary>By its place in the order of names; takes as long as the way there.</summary>
    public string this[int index] => this.ElementAt(index);

    /// <summary>The children themselves, for those who need no strings.</summary>
    public OrderedMapEnumerator<Znode, ZnodeHead> GetEnumerator() => children.GetEnumerator();

    /// <summary>As strings. Do not change them.</summary>
    public string[] ToArray() => strings ?? (IsShort ? strings = MakeStrings() : MakeStrings());

    private string[] MakeStrings()
    {
        var names = new string[children.Count];
        var count = 0;
        foreach (ref readonly var child in children)
            names[count++] = child.Head.NameString;
        return names;
    }

    private byte[] MakeSized()
    {
        var length = 0;
        foreach (ref readonly var child in children)
            length += sizeof(int) + child.Head.Name.Length;
        var names = new byte[length];
        var rest = names.AsSpan();
        foreach (ref readonly var child in children)
        {
            var name = child.Head.Name;
            BinaryPrimitives.WriteInt32BigEndian(rest, name.Length);
            name.CopyTo(rest[sizeof(int)..]);
            rest = rest[(sizeof(int) + name.Length)..];
        }

        return names;
    }

    IEnumerator<string> IEnumerable<string>.GetEnumerator()
    {
        foreach (var child in children)
            yield return child.Head.NameString;
    }

    IEnumerator IEnumerable.GetEnumerator() => ((IEnumerable<string>)this).GetEnumerator();
}
