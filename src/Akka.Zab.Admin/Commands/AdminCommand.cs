using System.Text.Json.Nodes;
using Akka.Zab.ZooKeeper.Words;

namespace Akka.Zab.Admin.Commands;

/// <summary>A command of ZooKeeper's AdminServer.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Aliases">Its other names.</param>
/// <param name="Word">The four-letter word that tells the same.</param>
/// <param name="Write">Adds to the answer what the server says.</param>
/// <param name="NeedsServing">Whether it is answered only while the server serves.</param>
internal sealed record AdminCommand(
    string Name, string[] Aliases, FourLetterWord Word, Action<ServerSnapshot, JsonObject> Write, bool NeedsServing = true)
{
    /// <summary>True if the command resets statistics; otherwise it only reports.</summary>
    public bool Resets { get; init; }
}
