using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Zab.Client;

namespace Akka.Zab.Hosting;

/// <summary>The servers' Akka addresses, from the settings or the ensemble's last answer. Thread-safe.</summary>
internal sealed class KnownServers(ImmutableHashSet<Address> configured)
{
    // The actor provider needs the addresses, and is created before an actor system can have extensions.
    private static readonly ConditionalWeakTable<Settings, KnownServers> BySystem = [];

    private volatile ImmutableHashSet<Address> _addresses = configured;

    public ImmutableHashSet<Address> Addresses
    {
        get => _addresses;
        set => _addresses = value;
    }

    public static KnownServers Of(Settings system) => BySystem.GetValue(
        system, static key => new([.. key.Config.GetStringList(ClusterNames.ServersKey, []).Select(Address.Parse)]));
}
