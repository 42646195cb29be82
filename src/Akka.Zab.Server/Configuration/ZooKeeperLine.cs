using Akka.Zab.Server.Hocon;

namespace Akka.Zab.Server.Settings;

/// <summary>One <c>key=value</c> of a zoo.cfg or of its dynamic configuration file.</summary>
internal sealed record ZooKeeperLine(string Key, string Value, Place Place);
