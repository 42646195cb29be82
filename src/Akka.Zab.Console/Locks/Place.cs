using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Pages.Locks;

/// <summary>What a line is for.</summary>
internal enum LineKind
{
    /// <summary>One has it, or several who only read.</summary>
    Lock,

    /// <summary>One leads.</summary>
    Election,

    /// <summary>Several have a permit each.</summary>
    Semaphore,
}

/// <summary>A place in a line, as its znode's name tells it: of this project's recipes, Curator's and kazoo's.</summary>
/// <param name="Ticket">Its order, and what it waits for, in the words of our own recipes.</param>
/// <param name="Kind">What the line is for, as far as the name tells.</param>
internal sealed record Place(Ticket Ticket, LineKind Kind)
{
    /// <summary>Reads a name; null if it is no place in a line.</summary>
    public static Place? Parse(string name)
    {
        if (Ticket.Parse(name) is { } ticket)
            return new Place(ticket, name.Contains(NodeTags.Latch, StringComparison.Ordinal) ? LineKind.Election : LineKind.Lock);
        return Ticket.ParseLease(name) is { Kind: LockRules.Shared } lease ? new Place(lease, LineKind.Semaphore) : null;
    }
}
