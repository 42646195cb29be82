namespace Akka.Zab.Client;

/// <summary>
/// Credentials for SASL DIGEST-MD5, the equivalent of a JAAS file with DigestLoginModule in ZooKeeper's Java client.
/// The password is never sent. The connection gets the identity <c>sasl:USER</c>.
/// </summary>
/// <param name="User">The user's name; not empty.</param>
/// <param name="Password">The password.</param>
public sealed record SaslCredentials(string User, string Password)
{
    /// <summary>Omits the password, so that it cannot end up in a log.</summary>
    public override string ToString() => $"{nameof(SaslCredentials)} {{ User = {User} }}";
}
