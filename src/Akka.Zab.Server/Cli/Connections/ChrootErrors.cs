using Akka.Zab.Client;

namespace Akka.Zab.Server.Cli.Connections;

/// <summary>Names the chroot if it is the reason why a command does not find a znode.</summary>
internal static class ChrootErrors
{
    /// <summary>Runs a command's action, and corrects the message of its error.</summary>
    public static async Task ExplainAsync(ZabClient client, Func<ZabClient, Task> action, CancellationToken stop)
    {
        try
        {
            await action(client);
        }
        catch (ZabException e) when (e.Error == ZabError.NoNode && client.ChrootPath is { } chroot)
        {
            if (e.Path == "/zookeeper/config")
                e.Because($"The configuration is outside the chroot {chroot}. Remove the chroot from the servers.");
            else if (await client.CallAsync(new GetAcl("/"), stop) is ErrorReply { Error: ZabError.NoNode })
                e.Because(ErrorDetails.MissingChroot(chroot));
            throw;
        }
    }
}
