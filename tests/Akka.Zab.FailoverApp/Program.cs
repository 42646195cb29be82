using System.Globalization;
using Akka.Zab.FailoverApp;

if (args is not [
    var number, var host, var port, var seeds, var certificates, var shared, var isEarly, var isRestart, var settings])
{
    await Console.Error.WriteLineAsync("The benchmark \"app-failover\" and the nemesis start this program.");
    return 2;
}

await new FailoverNode(int.Parse(number, CultureInfo.InvariantCulture), host, seeds, certificates, shared)
    .RunAsync(int.Parse(port, CultureInfo.InvariantCulture), settings, bool.Parse(isEarly), bool.Parse(isRestart));
return 0;
