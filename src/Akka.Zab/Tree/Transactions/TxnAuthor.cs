namespace Akka.Zab.Tree;

/// <summary>The client that asked for a transaction. It never contains a password or a password hash.</summary>
/// <param name="Address">
/// The client's IP address, without a port. For a remote Akka client, the unverified address of its actor system, such as
/// <c>akka.tcp://app@10.0.0.7:4052</c>. Null for a client in a server's process.
/// </param>
/// <param name="Identities">
/// What it authenticated as, such as <c>digest:alice</c>, <c>sasl:bob</c> or <c>x509:CN=app</c>, followed by <c>super</c> for
/// the superuser. Clients choose these names, so they may contain any character.
/// </param>
internal sealed record TxnAuthor(string? Address, IReadOnlyList<string> Identities)
{
    public bool Equals(TxnAuthor? other) => other is not null && Address == other.Address && Identities.SequenceEqual(other.Identities);

    public override int GetHashCode() => HashCode.Combine(Address, Identities.Count > 0 ? Identities[0] : null);
}
