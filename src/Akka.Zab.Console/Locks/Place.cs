using System.Globalization;
using System.Text.RegularExpressions;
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
internal sealed partial record Place(Ticket Ticket, LineKind Kind)
{
    /// <summary>Reads a name; null if it is no place in a line.</summary>
    public static Place? Parse(string name)
    {
        if (Lease().Match(name) is { Success: true } lease
            && int.TryParse(lease.Groups["place"].ValueSpan, CultureInfo.InvariantCulture, out var place))
        {
            return new Place(new Ticket(name, LockRules.Shared, place), LineKind.Semaphore);
        }
        return Ticket.Parse(name) is { } ticket
            ? new Place(ticket, name.Contains(NodeTags.Latch, StringComparison.Ordinal) ? LineKind.Election : LineKind.Lock)
            : null;
    }

    // A permit of Curator's semaphore.
    [GeneratedRegex("^(_c_[0-9a-f-]+-)?lease-(?<place>-?[0-9]{9,10})$")]
    private static partial Regex Lease();
}
