using Akka.Actor.Setup;
using Akka.Hosting;
using Akka.Hosting.Coordination;
using Akka.Zab.Client;
using Akka.Zab.Client.Coordination;

namespace Akka.Zab.Hosting;

/// <summary>
/// Selects the ensemble's lease for the split-brain resolver, cluster singletons and sharding: <c>new
/// LeaseMajorityOption { LeaseImplementation = new ZabLeaseOption() }</c>.
/// </summary>
/// <remarks>
/// Requires <c>WithZabClient</c>, <c>WithZabSeedNodes</c> or <c>WithZabMember</c>. Its settings, such as <c>path</c>,
/// are in the HOCON section <c>akka.zab-lease</c>. With <c>WithZabSeedNodes</c>, singletons and shards have this lease
/// by default, and a role of their own is then part of its name. If you switch between that default and this option,
/// the lease protects such an actor again only once every node has the same one.
/// </remarks>
public sealed class ZabLeaseOption : LeaseOptionBase
{
    /// <summary>The path of the lease's configuration section.</summary>
    public override string ConfigPath => DefaultLease.Section;

    /// <summary>The lease's type.</summary>
    public override Type Class => typeof(ZabLease);

    /// <summary>Adds the lease's defaults as a fallback to the application's configuration.</summary>
    /// <param name="builder">The actor system's builder.</param>
    /// <param name="setup">Ignored.</param>
    /// <exception cref="NotSupportedException">This version of Akka.NET lacks a field that the lease needs.</exception>
    public override void Apply(AkkaConfigurationBuilder builder, Setup? setup = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        AkkaLookups.RequireFields();
        builder.AddHocon(DefaultLease.Hocon, HoconAddMode.Append);
    }
}
