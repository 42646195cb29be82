using System.Globalization;
using Akka.Zab.Sample;
using Akka.Zab.Sample.Demo;

switch (args)
{
    case []:
        await ConsoleDemo.RunAsync();
        return 0;
    case ["node", var port, var servers, var folder, var host, var timers]:
        await Node.RunAsync(host, int.Parse(port, CultureInfo.InvariantCulture), servers, folder, timers);
        return 0;
    default:
        Console.Error.WriteLine("Run this without arguments: it starts three servers and three nodes.");
        return 2;
}
