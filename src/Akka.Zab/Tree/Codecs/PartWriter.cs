using Akka.Zab.Client;

namespace Akka.Zab.Tree;

/// <summary>
/// Cuts a tree into the parts of <see cref="SnapshotParts"/>, so that most of them are those of the tree before it.
/// <para>
/// Where a znode has many children without children of their own, the pages that hold those are put into parts by
/// themselves. The pages remember in which; a page that has changed since is another one. So a later tree's parts are
/// found without looking at its znodes. All others are written each time. Where their parts end depends on their names, so
/// that a change moves the ends near it and no others, and whoever stores them finds those that he has.
/// </para>
/// </summary>
/// <param name="tree">The tree.</param>
/// <param name="store">Who has the parts that can be used again.</param>
internal sealed class PartWriter(ZnodeTree tree, object store)
{
    /// <summary>A part ends after it has the least, and before it has the most unless one znode takes more.</summary>
    private const int LeastBytes = 256 * 1024;
    private const int MostBytes = 1024 * 1024;

    /// <summary>Fewer pages than this are not worth a part of their own.</summary>
    private const int LeastPages = 16;

    /// <summary>What the data on one page may take, so that a part of whole pages does not become too long.</summary>
    private const int MostDataOnPage = 64 * 1024;

    /// <summary>What may come before pages in their part. With more, they would be written again for what is not theirs.</summary>
    private const int MostPrefix = 1024;

    // What a znode takes beside its name and data, more or less.
    private const int HeadBytes = 32;

    private readonly ByteWriter part = new(MostBytes / 4);
    private readonly ByteWriter record = new();
    private readonly Dictionary<IReadOnlyList<Acl>, int> acls = new(AclContent.Instance);
    private readonly Stack<Siblings> way = new();

    /// <summary>The parts, made one at a time.</summary>
    public IEnumerable<TreePart> Write()
    {
        Begin();
        foreach (var session in tree.State.Sessions)
        {
            SnapshotCodec.WriteSession(record, session);
            if (EndsBefore(record.Written, record.Length))
                yield return Cut();
            Append();
        }

        Add(tree.State.Root);
        while (way.TryPeek(out var siblings))
        {
            if (siblings.AreAtPage() && siblings.Left >= LeastPages && ArePlain(siblings))
            {
                if (part.Length > SnapshotParts.HeaderBytes + MostPrefix)
                    yield return Cut();
                yield return Find(siblings) ?? CutPages(siblings);
                continue;
            }

            if (!siblings.MoveNext())
            {
                way.Pop();
                continue;
            }

            if (EndsBefore(siblings.Current.Head.Name, HeadBytes + siblings.Current.DataInPlace.Length))
                yield return Cut();
            Add(siblings.Current);
        }

        if (part.Length > SnapshotParts.HeaderBytes)
            yield return Cut();
    }

    /// <summary>
    /// Whether the parts that the store lacks take less than so many bytes, more or less. It looks at each page, but only into
    /// those that are new, and no further than it has to.
    /// </summary>
    public static bool TakesLessThan(long bytes, ZnodeTree tree, object store)
    {
        var folders = new Stack<MapLeaf<Znode, ZnodeHead>[]>();
        Look(tree.State.Root);
        while (bytes > 0 && folders.TryPop(out var pages))
        {
            for (var i = 0; i < pages.Length && bytes > 0; i++)
            {
                if (pages[i].Part?.Store == store)
                    continue;
                // The part is written anew in which the page is, or was.
                if (pages.Length >= LeastPages && (i == 0 || pages[i - 1].Part?.Store == store))
                    bytes -= 2 * LeastBytes;
                for (var item = 0; item < pages[i].Count; item++)
                    Look(pages[i].Items[item]);
            }
        }

        return bytes > 0;

        void Look(in Znode znode)
        {
            bytes -= HeadBytes + znode.DataInPlace.Length;
            if (znode.Body is Parent { Children.Count: > 0 } parent)
                folders.Push(parent.Children.Leaves());
        }
    }

    /// <summary>Whether the next pages hold only znodes without children, and not too much data.</summary>
    private bool ArePlain(Siblings siblings)
    {
        for (var next = 0; next < LeastPages; next++)
        {
            if (!IsPlain(siblings.Page(next)))
                return false;
        }

        return true;
    }

    private bool IsPlain(MapLeaf<Znode, ZnodeHead> page)
    {
        if (page.Part?.Store == store)
            return true;
        var data = 0L;
        for (var i = 0; i < page.Count; i++)
        {
            ref readonly var znode = ref page.Items[i];
            if (znode.ChildCount > 0 || (data += znode.DataInPlace.Length) > MostDataOnPage)
                return false;
        }

        return true;
    }

    /// <summary>The part that ends with the next pages, if the store has it; they are passed over.</summary>
    private TreePart? Find(Siblings siblings)
    {
        if (siblings.Page(0).Part is not { } found || found.Store != store || found.Pages > siblings.Left)
            return null;
        for (var next = 1; next < found.Pages; next++)
        {
            if (siblings.Page(next).Part != found)
                return null;
        }

        if (!part.Written[SnapshotParts.HeaderBytes..].SequenceEqual(found.Prefix))
            return null;
        Begin();
        siblings.Pass(found.Pages);
        return found;
    }

    /// <summary>Ends the part after the next pages: as many as it has room for, or up to some that the store has.</summary>
    private TreePart CutPages(Siblings siblings)
    {
        var prefix = part.Written[SnapshotParts.HeaderBytes..].ToArray();
        var pages = 0;
        while (pages < siblings.Left && IsPlain(siblings.Page(pages)))
        {
            // A few that are left would have no part of their own.
            var isLong = part.Length >= (BeginsPart(siblings, pages) ? LeastBytes / 2 : 2 * LeastBytes);
            if (isLong && siblings.Left - pages >= LeastPages)
                break;
            var page = siblings.Page(pages++);
            for (var i = 0; i < page.Count; i++)
                Write(page.Items[i]);
        }

        var cut = new TreePart(store, SnapshotParts.Finish(part), pages, prefix);
        for (var i = 0; i < pages; i++)
            siblings.Page(i).Part = cut;
        Begin();
        siblings.Pass(pages);
        return cut;
    }

    private bool BeginsPart(Siblings siblings, int page) => page > 0
        && siblings.Page(page).Part is { } found && found.Store == store && siblings.Page(page - 1).Part != found;

    private TreePart Cut()
    {
        var cut = new TreePart(store, SnapshotParts.Finish(part), 0, []);
        Begin();
        return cut;
    }

    private void Begin()
    {
        part.Clear();
        part.Take(SnapshotParts.HeaderBytes);
        acls.Clear();
    }

    // The more a znode takes, the likelier a part ends before it; so parts are as long on average whatever is in them.
    private bool EndsBefore(ReadOnlySpan<byte> name, int bytes) => part.Length >= LeastBytes
        && (part.Length + bytes > MostBytes || Checksum.Crc32C(name) / (double)uint.MaxValue < bytes / (double)LeastBytes);

    /// <summary>Writes a znode; its children come next.</summary>
    private void Add(in Znode znode)
    {
        Write(znode);
        if (znode.Body is Parent { Children.Count: > 0 } parent)
            way.Push(new Siblings(parent.Children.Leaves()));
    }

    private void Write(in Znode znode)
    {
        if (SnapshotCodec.WriteNewAcl(record, znode, acls, out var aclNumber))
            Append();
        SnapshotCodec.WriteZnode(record, way.Count, znode, aclNumber);
        Append();
    }

    private void Append()
    {
        part.Count(record.Length);
        record.Written.CopyTo(part.Take(record.Length));
    }

    /// <summary>The children of a znode, and which is next.</summary>
    private sealed class Siblings(MapLeaf<Znode, ZnodeHead>[] pages)
    {
        private int page;
        private int next;

        /// <summary>Whether the next one is the first of its page, if there is one.</summary>
        public bool AreAtPage()
        {
            if (next > 0 && next == pages[page].Count)
                (page, next) = (page + 1, 0);
            return next == 0;
        }

        /// <summary>How many pages are left.</summary>
        public int Left => pages.Length - page;

        public ref readonly Znode Current => ref pages[page].Items[next - 1];

        /// <summary>One of the pages that are left.</summary>
        public MapLeaf<Znode, ZnodeHead> Page(int ahead) => pages[page + ahead];

        public void Pass(int count) => page += count;

        public bool MoveNext()
        {
            if (AreAtPage() && Left == 0)
                return false;
            next++;
            return true;
        }
    }
}
