namespace Akka.Zab.Client;

/// <summary>An authenticated identity of a connection.</summary>
/// <param name="Scheme">
/// The authentication scheme: <c>digest</c>, <c>ip</c>, <c>x509</c>, <c>sasl</c>, <c>super</c>.
/// </param>
/// <param name="Id">The identity, in the scheme's format.</param>
public readonly record struct Identity(string Scheme, string Id)
{
    /// <summary>Hides the hash of a <c>digest</c> id, so that it cannot end up in a log.</summary>
    public override string ToString() =>
        new MessageLine(nameof(Identity)).Add(Scheme).AddId(Scheme, Id, mayBeUser: true).ToString();
}
