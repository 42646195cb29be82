using Akka.Zab.Client;

namespace Akka.Zab.Server.Cli.Connections;

/// <summary>Says how to get a permission that a command lacks.</summary>
internal static class LoginAdvice
{
    /// <summary>How to log in as the superuser, and how to configure one.</summary>
    public const string Superuser = """
        Log in as the superuser with --auth USER:PASSWORD, --sasl or --cert; after 'zab init', source admin/env.sh.
        Only if none is configured, add one: restart each server, or 'zab dev', with
        --set akka.zab.acl.super-digest=super:HASH, and log in with --auth super:PASSWORD.
        'printf %s super:PASSWORD | openssl sha1 -binary | base64' prints the hash.
        """;

    /// <summary>The permission that changes of the leader and the members need, and how to get it.</summary>
    public const string EnsembleChange =
        $"This needs write permission on /zookeeper/config, which the superuser has.\n{Superuser}";

    /// <summary>Explains a <see cref="ZabError.NoAuth"/> error.</summary>
    public static string For(ZabException refusal) => refusal.Path switch
    {
        null => EnsembleChange,
        var path when ZnodePath.IsWithin(path, ZnodePath.Reserved) => $"{refusal.Message}\n{Superuser}",
        _ => $"{refusal.Message} Log in with --auth or --sasl, or present a certificate with --cert.",
    };
}
