namespace Akka.Zab.Client;

/// <summary>
/// Compares the bytes and lists of messages by content, because a record compares them by reference. Hash codes read
/// only a bounded part, so they are cheap for any size.
/// </summary>
internal static class MessageValue
{
    private const int HashedBytes = 64, HashedItems = 8;

    /// <summary>Null and empty differ.</summary>
    public static bool AreEqual(byte[]? one, byte[]? other) =>
        one == other || (one is not null && other is not null && one.AsSpan().SequenceEqual(other));

    /// <summary>The order matters, and the kind of list does not.</summary>
    public static bool AreEqual<T>(IReadOnlyList<T>? one, IReadOnlyList<T>? other) =>
        ReferenceEquals(one, other) || (one is not null && one.Count == other?.Count && one.SequenceEqual(other));

    public static int HashOf(byte[]? bytes)
    {
        if (bytes is null) return 0;
        var hash = new HashCode();
        hash.Add(bytes.Length);
        hash.AddBytes(bytes.AsSpan(0, Math.Min(bytes.Length, HashedBytes)));
        hash.AddBytes(bytes.AsSpan(Math.Max(0, bytes.Length - HashedBytes)));
        return hash.ToHashCode();
    }

    public static int HashOf<T>(IReadOnlyList<T>? items)
    {
        if (items is null) return 0;
        var hash = new HashCode();
        hash.Add(items.Count);
        foreach (var item in items.Take(HashedItems)) hash.Add(item);
        return hash.ToHashCode();
    }
}
