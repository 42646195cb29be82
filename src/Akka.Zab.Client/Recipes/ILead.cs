namespace Akka.Zab.Client.Recipes;

/// <summary>
/// A leadership that has been won. Disposal releases it, and completes when another candidate can lead.
/// </summary>
internal interface ILead : IAsyncDisposable
{
    /// <summary>Increases with every new leader.</summary>
    long FencingToken { get; }

    /// <summary>True if leadership is certainly held right now.</summary>
    bool IsHeld { get; }

    /// <summary>Cancelled when leadership is lost.</summary>
    CancellationToken Lost { get; }
}
