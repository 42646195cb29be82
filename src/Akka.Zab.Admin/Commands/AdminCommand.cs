using System.Text.Json.Nodes;
using Akka.Zab.Admin.Security;
using Akka.Zab.ZooKeeper.Words;

namespace Akka.Zab.Admin.Commands;

/// <summary>A command of ZooKeeper's AdminServer.</summary>
/// <param name="Name">The primary name.</param>
/// <param name="Aliases">Alternative names.</param>
/// <param name="Word">The four-letter word that collects the same data.</param>
/// <param name="Write">Adds the command's results to the JSON response.</param>
/// <param name="NeedsServing">True if the command fails while the server does not serve clients.</param>
internal sealed record AdminCommand(
    string Name, string[] Aliases, FourLetterWord Word, Action<ServerSnapshot, JsonObject> Write, bool NeedsServing = true)
{
    /// <summary>True if the command resets statistics; otherwise it only reports.</summary>
    public bool Resets { get; init; }

    /// <summary>The authorization policy: by whether the command changes something, lists paths, or only reports statistics.</summary>
    public string Policy => Resets || Word == FourLetterWord.Stmk ? Policies.Operate
        : Word is FourLetterWord.Dump or FourLetterWord.Wchc or FourLetterWord.Wchp ? Policies.Read
        : Policies.Monitor;
}
