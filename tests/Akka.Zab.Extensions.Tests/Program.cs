using Akka.Zab.Extensions.Tests;
using Akka.Zab.Extensions.Tests.Outages;

// Tests start this assembly as a program when they need a separate process.
switch (args)
{
    case ["starve", var server, var executor]:
        StarvedHolder.Run(server, executor);
        return 0;
    case ["block", var server]:
        await BlockingHost.RunAsync(server);
        return 0;
    case ["lock", var server]:
        await BlockingLockCallers.RunAsync(server);
        return 0;
    default:
        return 64;
}
