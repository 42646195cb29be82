namespace Akka.Zab.Client.Catalogue;

/// <summary>
/// The long values of a message that is being written. They stay where they are until all other fields are written, so that
/// each is copied once.
/// </summary>
internal sealed class LongValues
{
    /// <summary>A shorter value is sooner copied twice than kept in mind.</summary>
    public const int Shortest = 1024;

    private readonly List<(int At, byte[] Value)> _values = [];

    /// <summary>How many bytes they have together.</summary>
    public int Length { get; private set; }

    /// <summary>Keeps a value that comes after so many bytes of the other fields.</summary>
    public void Add(int at, byte[] value)
    {
        Length = checked(Length + value.Length);
        _values.Add((at, value));
    }

    /// <summary>The other fields with each value in its place. The values are forgotten.</summary>
    public byte[] Join(ReadOnlySpan<byte> others)
    {
        var whole = GC.AllocateUninitializedArray<byte>(checked(others.Length + Length));
        var rest = whole.AsSpan();
        var from = 0;
        foreach (var (at, value) in _values)
        {
            others[from..at].CopyTo(rest);
            value.CopyTo(rest[(at - from)..]);
            rest = rest[(at - from + value.Length)..];
            from = at;
        }
        others[from..].CopyTo(rest);
        _values.Clear();
        Length = 0;
        return whole;
    }
}
