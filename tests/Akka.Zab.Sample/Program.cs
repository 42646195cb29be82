using System.Globalization;
using Akka.Zab.Sample;
using Akka.Zab.Sample.Demo;

switch (args)
{
    case []:
        await ConsoleDemo.RunAsync();
        return 0;
    case ["node", var port, var servers, var folder]:
        await Node.RunAsync(int.Parse(port, CultureInfo.InvariantCulture), servers, folder);
        return 0;
    default:
        Console.Error.WriteLine("Run this without arguments: it starts three servers and three nodes.");
        return 2;
}
