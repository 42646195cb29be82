namespace Akka.Zab.Client.Codecs;

/// <summary>
/// The supported versions of the protocol between Akka clients and servers. Both sides use the highest that they share.
/// </summary>
internal static class ClientVersion
{
    public const int Oldest = 1;

    /// <summary>
    /// The first version in which remote messages are numbered, and those larger than a frame are split into parts.
    /// </summary>
    public const int Numbered = 2;

    /// <summary>The first version with <see cref="ReadBackup"/> and <see cref="ReadHistory"/>. An earlier server would drop them.</summary>
    public const int Backups = 3;

    /// <summary>The first version with <see cref="ExtendedWrites"/> and <see cref="PinnedRead"/>.</summary>
    public const int Extended = 4;

    public const int Newest = Extended;

    /// <summary>The highest version that this server has in common with a client; 0 if there is none.</summary>
    public static int InCommon(Connect client) =>
        Math.Min(client.NewestVersion, Newest) is var highest && highest >= Math.Max(client.OldestVersion, Oldest) ? highest : 0;
}
