using System.Text.RegularExpressions;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Pages.History;

/// <summary>Recognizes the znodes that locks and queues create and delete all the time, by their names.</summary>
internal static partial class RecipeEntry
{
    /// <summary>A larger number is more likely a Unix time, as in <c>deploy-lock-1736070000</c>.</summary>
    private const int MaxSequence = 999_999_999;

    /// <summary>True for a lock node, or for an item, claim or receipt of a queue.</summary>
    public static bool Is(string path)
    {
        var name = path[(path.LastIndexOf('/') + 1)..];
        return (WaitNode.Parse(name) ?? WaitNode.ParseLease(name)) is { Sequence: <= MaxSequence }
            || QueueOrder.IsItem(name) || OtherQueueEntry().IsMatch(path);
    }

    // The items of Curator's, ZooKeeper's and kazoo's queues, and the receipts of ours.
    [GeneratedRegex("/(queue|qn|entry-[0-9]{3})-0[0-9]{9}$|/sent/[0-9a-f]{32}$", RegexOptions.ExplicitCapture)]
    private static partial Regex OtherQueueEntry();
}
