using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Sessions;

namespace Akka.Zab;

/// <summary>The program's HTTP port. An embedded member has none.</summary>
/// <param name="Host">The address or name to listen on.</param>
/// <param name="Port">The port; 0 picks a free one, and -1 is off.</param>
/// <param name="Names">Additional host names under which the server is reached.</param>
/// <param name="Users">The digest ids that may log in, in addition to the superuser.</param>
/// <param name="MaxRequestBytes">The maximum request size.</param>
/// <param name="MaxRequestsPerSecond">The rate limit per client address.</param>
internal sealed record AdminSettings(
    string Host, int Port, IReadOnlyList<string> Names, IReadOnlyList<string> Users, int MaxRequestBytes,
    int MaxRequestsPerSecond)
{
    /// <summary>The minimum interval between snapshot downloads.</summary>
    public TimeSpan SnapshotInterval { get; init; }

    /// <summary>The roles of the logins.</summary>
    public required AdminRoles Roles { get; init; }

    /// <summary>True if the port requires HTTPS and a login even on a loopback address.</summary>
    public bool IsAlwaysSecure { get; init; }

    /// <summary>Reads <c>akka.zab.admin</c>.</summary>
    public static AdminSettings Read(SettingsReader reader, int maxClientRequestBytes)
    {
        string[] names = [.. reader.Texts("admin.names")];
        if (!names.All(SettingsReader.IsHost)) throw reader.Wrong("admin.names", "a list of host names, without ports");
        var users = ReadUsers(reader);
        return new AdminSettings(
            reader.Host("admin.host"),
            reader.Is("admin.port", "off") ? -1 : reader.Int("admin.port", 0, 65535),
            names,
            users,
            reader.Is("admin.max-request", "auto")
                ? Math.Max(2 << 20, 2 * maxClientRequestBytes)
                : (int)reader.Bytes("admin.max-request", 1 << 10, 256 << 20),
            reader.Int("admin.max-requests-per-second", 1, 1_000_000))
        {
            Roles = AdminRoles.Read(reader, [.. users, reader.Text("acl.super-digest")]),
            IsAlwaysSecure = reader.Text("admin.secure") switch
            {
                "auto" => false,
                "on" or "true" or "yes" => true,
                _ => throw reader.Wrong("admin.secure", "auto or on"),
            },
            SnapshotInterval = TimeSpan.FromMilliseconds(reader.Milliseconds("admin.snapshot-interval", 0, 24 * 60 * 60 * 1000)),
        };
    }

    private static string[] ReadUsers(SettingsReader reader)
    {
        string[] users = [.. reader.Texts("admin.users")];
        foreach (var user in users)
        {
            if (user.AsSpan().Count(':') != 1 || user.StartsWith(':') || user.EndsWith(':'))
                throw reader.WrongSecret("admin.users", "a list of USER:HASH, as in an ACL of the scheme digest");
            // An empty password usually comes from an unset variable, and must not grant access.
            if (user == DigestId.Of(Encoding.UTF8.GetBytes(user[..(user.IndexOf(':') + 1)])))
                throw reader.Error("admin.users", "has the hash of an empty password");
        }
        return users;
    }
}
