namespace Akka.Zab.Pages.Clients;

internal enum ClientColumn
{
    Name,
    Identity,
    Address,
    Server,
    ConnectedFor,
    Rate,
    Ephemerals,
    Watches,
    ExpiresIn,
}

/// <summary>The order of the client list. Unknown values come last, and ties keep their order.</summary>
internal sealed record ClientOrder(ClientColumn Column, bool IsDescending)
{
    public static ClientOrder Busiest { get; } = new(ClientColumn.Rate, IsDescending: true);

    /// <summary>Names the order in a URL.</summary>
    public string Key => IsDescending ? $"-{Column}" : $"{Column}";

    /// <summary>Parses a <see cref="Key"/>; anything else is <see cref="Busiest"/>.</summary>
    public static ClientOrder Parse(string? key) =>
        Enum.TryParse<ClientColumn>(key?.TrimStart('-'), out var column) && Enum.IsDefined(column)
            ? new ClientOrder(column, key!.StartsWith('-'))
            : Busiest;

    /// <summary>Returns the order after a click on a column's heading.</summary>
    public ClientOrder Toggle(ClientColumn column) => new(column, column == Column
        ? !IsDescending
        : column is ClientColumn.Rate or ClientColumn.Ephemerals or ClientColumn.Watches);

    public IEnumerable<ClientView> Sort(IEnumerable<ClientView> clients) => Column switch
    {
        ClientColumn.Name => ByText(clients, static one => one.Name),
        ClientColumn.Identity => ByText(clients, static one => one.Logins),
        ClientColumn.Address => ByText(clients, static one => one.Address),
        ClientColumn.Server => By<int?>(clients, static one => one.Server == 0 ? null : one.Server),
        ClientColumn.ConnectedFor => By<TimeSpan?>(clients, static one => one.Server == 0 ? null : one.For),
        ClientColumn.Rate => By(clients, static one => one.Rate),
        ClientColumn.Ephemerals => By(clients, static one => one.Ephemerals),
        ClientColumn.Watches => By(clients, static one => one.Watches),
        _ => By(clients, static one => one.Left),
    };

    private IOrderedEnumerable<ClientView> ByText(IEnumerable<ClientView> clients, Func<ClientView, string?> key) =>
        By(clients, one => key(one) is { Length: > 0 } text ? text : null, StringComparer.OrdinalIgnoreCase);

    private IOrderedEnumerable<ClientView> By<T>(
        IEnumerable<ClientView> clients, Func<ClientView, T> key, IComparer<T>? comparer = null) =>
        clients.OrderBy(one => key(one) is null).CreateOrderedEnumerable(key, comparer, IsDescending);
}
