using System.Text;
using Akka.Zab.Client;

namespace Akka.Zab.Tests.Undo;

/// <summary>Makes random writes in a subtree, and keeps a model of their effects.</summary>
internal sealed class RandomSubtree(ZabClient super, string root, Random random)
{
    private static readonly Acl Owner = new(Permissions.All, "digest", DigestHash.IdOf("alice:secret"u8));

    private static readonly IReadOnlyList<Acl>[] Acls =
    [
        Acl.Open, Acl.Open, Acl.ReadOnly, [new(Permissions.Read | Permissions.Admin, "world", "anyone")], [Owner],
        [Owner with { Permissions = Permissions.Read | Permissions.Admin }],
    ];

    /// <summary>The data, the ACL and the version by path. No two writes have the same data.</summary>
    public SortedDictionary<string, (string Data, IReadOnlyList<Acl> Acl, int Version)> Znodes { get; } =
        new(StringComparer.Ordinal);

    /// <summary>By path, the highest version of a znode that was deleted.</summary>
    public Dictionary<string, int> DeletedVersions { get; } = [];

    /// <summary>By parent, the highest sequence number that it has handed out.</summary>
    public Dictionary<string, int> Drawn { get; } = [];

    public async Task WriteAsync(int count, bool deletesParents)
    {
        for (var i = 0; i < count; i++)
        {
            var data = $"{random.NextInt64()}".PadRight(random.Next(4) == 0 ? random.Next(1000) : 0);
            var (bytes, acl) = (Encoding.UTF8.GetBytes(data), Acls[random.Next(Acls.Length)]);
            var path = Znodes.Count == 0 ? null : Znodes.Keys.ElementAt(random.Next(Znodes.Count));
            var child = path is null ? root : $"{path}/{"ab"[random.Next(2)]}";
            switch (path is null ? 0 : random.Next(7))
            {
                case 0 or 1 when !Znodes.ContainsKey(child):
                    Znodes[(await super.CreateAsync(child, bytes, acl: acl)).Path] = (data, acl, 0);
                    break;
                case 2:
                    child = (await super.CreateAsync(child, bytes, CreateMode.PersistentSequential, acl)).Path;
                    Drawn[path!] = Math.Max(Drawn.GetValueOrDefault(path!), int.Parse(child[^10..]));
                    if (random.Next(2) == 0) await super.DeleteAsync(child);
                    else Znodes[child] = (data, acl, 0);
                    break;
                case 3 or 4:
                    await super.Transaction().Set(path!, bytes).SetAcl(path!, acl).CommitAsync();
                    Znodes[path!] = (data, acl, Znodes[path!].Version + 1);
                    break;
                case 5 when deletesParents:
                    await super.DeleteAsync(path!, recursive: true);
                    foreach (var (gone, was) in Znodes.Where(pair => ZnodePath.IsWithin(pair.Key, path!)).ToList())
                    {
                        DeletedVersions[gone] = Math.Max(DeletedVersions.GetValueOrDefault(gone), was.Version);
                        Znodes.Remove(gone);
                    }
                    break;
                default:
                    Znodes[path!] = (data, Znodes[path!].Acl, (await super.SetDataAsync(path!, bytes)).Version);
                    break;
            }
        }
    }
}
