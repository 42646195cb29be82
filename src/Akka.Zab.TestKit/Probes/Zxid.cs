namespace Akka.Zab.TestKit.Probes;

/// <summary>A transaction id, printed as epoch and counter: <c>2.7</c>. The default, <c>0.0</c>, precedes every transaction.</summary>
/// <param name="Epoch">The epoch of the leader that proposed the transaction, from 1.</param>
/// <param name="Counter">The transaction's position in that epoch, from 1.</param>
public readonly record struct Zxid(int Epoch, uint Counter)
{
    /// <summary>The 64-bit form, as in a znode's <c>Stat</c>. A later transaction has a greater value.</summary>
    public long Value => Tree.Zxid.Of(Epoch, Counter);

    /// <summary>Returns epoch and counter, such as <c>2.7</c>.</summary>
    public override string ToString() => Protocol.MessageText.Of(Value);

    internal static Zxid Of(long value) => new(Tree.Zxid.Epoch(value), Tree.Zxid.Counter(value));
}
