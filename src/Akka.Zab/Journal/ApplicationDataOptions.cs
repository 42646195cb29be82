using Akka.Actor;
using Akka.Persistence.Sql.Config;
using Akka.Zab.Client;
using Akka.Zab.Client.Remoting;
using LinqToDB;

namespace Akka.Zab.Journal;

/// <summary>The linq2db options of an application, which take the place of a store's connection string.</summary>
internal static class ApplicationDataOptions
{
    /// <summary>Returns the options that Akka.Persistence.Sql uses for a plug-in; null if there are none.</summary>
    public static DataOptions? Find(ActorSystem system, string? pluginId)
    {
        if (system.Settings.Setup.Get<MultiDataOptionsSetup>() is { HasValue: true } byPlugIn
            && byPlugIn.Value.TryGetDataOptionsFor(pluginId ?? "", out var options))
            return options;
        if (system.Settings.Setup.Get<DataOptionsSetup>() is not { HasValue: true } shared)
            return null;
        var property = AkkaLookups.Sql.DataOptions;
        var part = new AkkaInternal(
            "DataOptionsSetup.DataOptions", "The stores' connection strings must name the same database.",
            () => property is not null);
        return part.Check(system.Log) ? property!.GetValue(shared.Value) as DataOptions : null;
    }
}
