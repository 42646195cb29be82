namespace Akka.Zab.Client.Remoting;

/// <summary>An encoded message whose one large array is not copied into it.</summary>
/// <param name="Fields">All other bytes.</param>
/// <param name="At">Where the array belongs among them.</param>
/// <param name="Large">The array, which must not be modified; empty if there is none.</param>
internal readonly record struct SplitBody(byte[] Fields, int At, byte[] Large)
{
    /// <summary>The size from which an array is kept apart, in bytes.</summary>
    public const int LeastLarge = 4 << 10;

    public SplitBody(byte[] whole) : this(whole, whole.Length, [])
    {
    }

    public int Length => Fields.Length + Large.Length;
}
