namespace Akka.Zab.Client;

/// <summary>What an ACL entry permits. The bits are ZooKeeper's.</summary>
[Flags]
public enum Permissions
{
    /// <summary>Nothing.</summary>
    None = 0,

    /// <summary>Read data, stat and the list of children.</summary>
    Read = 1,

    /// <summary>Set data.</summary>
    Write = 2,

    /// <summary>Create children.</summary>
    Create = 4,

    /// <summary>Delete children.</summary>
    Delete = 8,

    /// <summary>Set the ACL.</summary>
    Admin = 16,

    /// <summary>All permissions.</summary>
    All = Read | Write | Create | Delete | Admin,
}

/// <summary>One entry of a znode's access control list: who may do what.</summary>
/// <param name="Permissions">What is permitted.</param>
/// <param name="Scheme">
/// How the client is identified: <c>world</c>, <c>auth</c>, <c>digest</c>, <c>ip</c>, <c>x509</c>, <c>sasl</c>.
/// </param>
/// <param name="Id">The identity, in the scheme's format; <c>anyone</c> for <c>world</c>.</param>
public sealed record Acl(Permissions Permissions, string Scheme, string Id)
{
    /// <summary>Grants all permissions to everyone. The default ACL.</summary>
    public static IReadOnlyList<Acl> Open { get; } =
        new Acl[] { new(Permissions.All, "world", "anyone") };

    /// <summary>Grants only read permission, to everyone.</summary>
    public static IReadOnlyList<Acl> ReadOnly { get; } =
        new Acl[] { new(Permissions.Read, "world", "anyone") };

    /// <summary>
    /// Grants all permissions to the identities of the creating connection (from <see cref="ZabClient.AddAuthAsync"/>
    /// or its certificate), and none to others. An unauthenticated client that uses it gets
    /// <see cref="InvalidAclException"/>.
    /// </summary>
    public static IReadOnlyList<Acl> Creator { get; } =
        new Acl[] { new(Permissions.All, "auth", "") };

    /// <summary>Hides the hash of a <c>digest</c> id, so that it cannot end up in a log.</summary>
    public override string ToString() =>
        new MessageLine(nameof(Acl)).Add(Permissions).Add(Scheme).AddId(Scheme, Id, mayBeUser: false).ToString();
}
