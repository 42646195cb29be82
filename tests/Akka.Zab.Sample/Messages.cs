namespace Akka.Zab.Sample;

/// <summary>Goes from a shop to the account, and from there to billing.</summary>
public sealed record Order(string Account, int Price);

/// <summary>Billing's answer to the shop.</summary>
public sealed record Receipt(string Account, int Price);
