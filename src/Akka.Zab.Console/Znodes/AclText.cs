using Akka.Zab.Client;

namespace Akka.Zab.Pages.Znodes;

/// <summary>An ACL entry, formatted for display.</summary>
/// <param name="Who">The identity.</param>
/// <param name="What">The permissions, in words.</param>
/// <param name="Entry">The entry in the syntax of ZooKeeper's shell.</param>
internal sealed record AclText(string Who, string What, string Entry)
{
    /// <summary>Each permission with its description.</summary>
    public static readonly (Permissions Permission, string Word)[] All =
    [
        (Permissions.Create, "create children"), (Permissions.Delete, "delete children"), (Permissions.Read, "read"),
        (Permissions.Write, "write"), (Permissions.Admin, "change permissions"),
    ];

    public static AclText Of(Acl entry)
    {
        var given = All.Where(one => (entry.Permissions & one.Permission) != 0).ToArray();
        var what = given.Length == All.Length ? "everything" : given.Length == 0 ? "nothing"
            : Display.List(given.Select(static one => one.Word));
        var who = entry.Scheme switch
        {
            "world" => "Everyone",
            "digest" => entry.Id.Split(':')[0],
            "ip" => $"Address {entry.Id}",
            "x509" => $"Certificate {entry.Id}",
            _ => entry.Id,
        };
        var id = entry.Scheme == "digest" ? who : entry.Id;
        return new AclText(who, what, $"{entry.Scheme}:{id}:{PermissionText.Format(entry.Permissions)}");
    }
}
