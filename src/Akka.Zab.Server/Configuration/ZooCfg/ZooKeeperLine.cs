using Akka.Zab.Server.Configuration.Hocon;

namespace Akka.Zab.Server.Configuration.ZooCfg;

/// <summary>One <c>key=value</c> of a zoo.cfg or of its dynamic configuration file.</summary>
internal sealed record ZooKeeperLine(string Key, string Value, Location Location);
