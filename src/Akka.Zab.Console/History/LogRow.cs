using System.Globalization;
using Akka.Zab.Client;

namespace Akka.Zab.Pages.History;

/// <summary>A row of the latest changes.</summary>
/// <param name="Change">The change.</param>
/// <param name="Descendants">The number of descendants that were created or deleted with the znode.</param>
/// <param name="Omitted">The number of further rows of its transaction that are left out.</param>
internal sealed record LogRow(HistoryChange Change, int Descendants = 0, int Omitted = 0)
{
    /// <summary>True if earlier writes of the znode are left out.</summary>
    public bool HasEarlierWrites { get; init; }

    /// <summary>Names the change in a URL.</summary>
    public string Key => $"{Change.Zxid:x}-{Change.Operation}{Change.Path}";

    /// <summary>Finds the change with a <see cref="Key"/>; null if there is none that the user may see.</summary>
    public static async Task<LogRow?> FindAsync(ZabClient zab, string key, CancellationToken cancellationToken)
    {
        if (key.Split('/', 2) is not [var head, var path]
            || !long.TryParse(head.Split('-')[0], NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var zxid)
            || zxid <= 0)
        {
            return null;
        }
        var only = new HistoryOptions { Since = HistoryPoint.FromZxid(zxid - 1), Until = HistoryPoint.FromZxid(zxid) };
        return await zab.ReadHistoryAsync($"/{path}", only, cancellationToken)
            .Select(static change => new LogRow(change))
            .FirstOrDefaultAsync(row => row.Key == key, cancellationToken).ConfigureAwait(false);
    }
}
