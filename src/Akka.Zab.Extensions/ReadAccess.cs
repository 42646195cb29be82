using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Extensions;

/// <summary>Tells an unreadable znode from a missing one, which look the same in a cache.</summary>
internal static class ReadAccess
{
    /// <exception cref="NoAuthException">The znode exists, and the client may not read it.</exception>
    public static Task CheckReadableAsync(this ZabClient zab, string path, CancellationToken cancellationToken) =>
        zab.Persistent.TryReadAsync<DataReply>(new GetData(path), cancellationToken);
}
