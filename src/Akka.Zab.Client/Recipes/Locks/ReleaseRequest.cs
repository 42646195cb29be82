namespace Akka.Zab.Client.Recipes;

/// <summary>
/// The marker written to a lock node to ask its holder to release it. Compatible with Apache Curator's revocation.
/// </summary>
internal static class ReleaseRequest
{
    private static ReadOnlySpan<byte> Text => "__REVOKE__"u8;

    /// <summary>True if a lock node's data is the marker.</summary>
    public static bool Is(byte[]? data) => Text.SequenceEqual(data);

    /// <summary>Writes the marker to lock nodes, skipping those that no longer exist.</summary>
    /// <returns>True if at least one node existed.</returns>
    public static async Task<bool> WriteAsync(
        ZabClient zab, WaitingLine line, IEnumerable<WaitNode> nodes, CancellationToken cancellation)
    {
        var found = false;
        foreach (var node in nodes)
        {
            try
            {
                await zab.SetDataAsync(line.PathOf(node), Text.ToArray(), cancellation: cancellation).ConfigureAwait(false);
                found = true;
            }
            catch (ZabException e) when (e.Error == ZabError.NoNode)
            {
                // The lock was released meanwhile.
            }
        }
        return found;
    }
}
