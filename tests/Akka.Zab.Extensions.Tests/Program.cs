using System.Globalization;
using Akka.Zab.Extensions.Tests;
using Akka.Zab.Extensions.Tests.Clusters;
using Akka.Zab.Extensions.Tests.Leadership;
using Akka.Zab.Extensions.Tests.Outages;

// Tests start this assembly as a program when they need a separate process.
switch (args)
{
    case ["node", var servers, var port, var seed, var sessionTimeout]:
        await Node.RunAsync(
            servers, int.Parse(port, CultureInfo.InvariantCulture), seed,
            TimeSpan.Parse(sessionTimeout, CultureInfo.InvariantCulture));
        return 0;
    case ["shards", var server, var cause]:
        await LeasedShards.RunAsync(server, leaves: cause == "leave");
        return 0;
    case ["starve", var server, var executor]:
        StarvedHolder.Run(server, executor);
        return 0;
    case ["block", var server]:
        await BlockingHost.RunAsync(server);
        return 0;
    case ["lock", var server]:
        await BlockingLockCallers.RunAsync(server);
        return 0;
    case ["exit", var server]:
        await ExitingLeader.RunAsync(server);
        return 0;
    default:
        return 64;
}
