using System.Runtime.CompilerServices;
using Akka.Zab.Client;

namespace Akka.Zab.Server.Cli.Znodes;

/// <summary>Lists a subtree with the caller's permissions.</summary>
internal static class SubtreeListing
{
    /// <summary>Yields the paths of all descendants, sorted, with parents first.</summary>
    /// <param name="client">The session.</param>
    /// <param name="path">The root of the subtree.</param>
    /// <param name="denied">Receives each znode whose children the caller may not list; null to throw instead.</param>
    /// <param name="stop">Ends the walk.</param>
    public static async IAsyncEnumerable<string> BelowAsync(
        ZabClient client, string path, Action<string>? denied, [EnumeratorCancellation] CancellationToken stop)
    {
        var left = new Stack<string>([path]);
        while (left.TryPop(out var parent))
        {
            if (parent != path) yield return parent;
            try
            {
                var reply = await client.GetChildrenAsync(parent, cancellation: stop);
                foreach (var child in reply.Names.OrderDescending(StringComparer.Ordinal))
                    left.Push(parent == "/" ? $"/{child}" : $"{parent}/{child}");
            }
            catch (NoNodeException) when (parent != path)
            {
                // The znode was deleted meanwhile.
            }
            catch (NoAuthException) when (denied is not null)
            {
                denied(parent);
            }
        }
    }
}
