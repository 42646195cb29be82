using Akka.Hosting;

namespace Akka.Zab.Hosting;

/// <summary>Overloads for F#, which cannot pass a literal or a function as an <c>in</c> parameter.</summary>
/// <remarks>
/// Leave the last parameter out. It only ranks these overloads last, so that they are not ambiguous with those of the
/// package Akka.Zab.Hosting.
/// </remarks>
public static class ZabFSharpHostingExtensions
{
    /// <inheritdoc cref="ZabClientHostingExtensions.WithZabClient(AkkaConfigurationBuilder, in string, TimeSpan?)"/>
    public static AkkaConfigurationBuilder WithZabClient(
        this AkkaConfigurationBuilder builder, string servers, TimeSpan? sessionTimeout = null,
        params ValueTuple[] _) => ZabClientHostingExtensions.WithZabClient(builder, servers, sessionTimeout);

    /// <inheritdoc
    /// cref="ZabClientHostingExtensions.WithZabDiscovery(AkkaConfigurationBuilder, in Action{ZabDiscoveryOptions})"/>
    public static AkkaConfigurationBuilder WithZabDiscovery(
        this AkkaConfigurationBuilder builder, Action<ZabDiscoveryOptions>? configure, params ValueTuple[] _) =>
        ZabClientHostingExtensions.WithZabDiscovery(builder, configure);

    /// <inheritdoc cref="ZabSeedNodeHostingExtensions.WithZabSeedNodes"/>
    public static AkkaConfigurationBuilder WithZabSeedNodes(
        this AkkaConfigurationBuilder builder, string servers, params ValueTuple[] _) =>
        ZabSeedNodeHostingExtensions.WithZabSeedNodes(builder, servers);
}
