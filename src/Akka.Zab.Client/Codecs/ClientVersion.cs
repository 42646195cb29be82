namespace Akka.Zab.Client.Codecs;

/// <summary>
/// The versions of the conversation between Akka clients and servers that this program speaks. Client and server use the
/// highest that they have in common.
/// </summary>
internal static class ClientVersion
{
    public const int Oldest = 1;

    /// <summary>
    /// From this version on the messages of a connection between processes are numbered, and what is larger than a frame comes
    /// in parts.
    /// </summary>
    public const int Numbered = 2;

    public const int Newest = Numbered;

    /// <summary>The highest version that this server has in common with a client; 0 if there is none.</summary>
    public static int InCommon(Connect client) =>
        Math.Min(client.NewestVersion, Newest) is var highest && highest >= Math.Max(client.OldestVersion, Oldest) ? highest : 0;
}
