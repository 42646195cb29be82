using System.Globalization;
using Akka.Zab.Actors.Tests.Clusters;
using Akka.Zab.Actors.Tests.Leadership;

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
    case ["exit", var server]:
        await ExitingLeader.RunAsync(server);
        return 0;
    default:
        return 64;
}
