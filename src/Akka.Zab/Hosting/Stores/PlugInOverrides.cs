using Akka.Actor;
using Akka.Configuration;

namespace Akka.Zab.Hosting;

/// <summary>
/// Gives a store's plug-in the settings that the member has derived for it. A running actor system accepts only
/// fallbacks, and an explicit value hides those, even if it repeats the default. With an empty connection string,
/// SQLite would use a temporary database.
/// </summary>
internal static class PlugInOverrides
{
    /// <summary>Returns the plug-in's id: the store's section, or a corrected copy if that hides an override.</summary>
    /// <param name="system">The actor system, which has <paramref name="overrides"/> as a fallback.</param>
    /// <param name="store">The store.</param>
    /// <param name="overrides">The derived settings of all stores.</param>
    public static string Apply(ActorSystem system, StoreSettings store, Config overrides)
    {
        var section = system.Settings.Config.GetConfig(store.Key);
        if (overrides.GetConfig(store.Key) is not { } own
            || own.AsEnumerable().All(entry => section.GetString(entry.Key) == entry.Value.GetString()))
        {
            return store.Key;
        }

        var copy = store.Key.Replace('.', '-');
        system.Settings.InjectTopLevelFallback(own.WithFallback(section).Root.AtKey(copy));
        return copy;
    }
}
