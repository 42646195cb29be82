using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;

namespace Akka.Zab.Remoting;

/// <summary>The secrets from code. They stay out of the configuration, which Akka.NET can log.</summary>
/// <param name="secrets">HOCON values by their key in <c>akka.zab</c>.</param>
internal sealed class SecretsSetup(KeyValuePair<string, string>[] secrets) : Setup
{
    public KeyValuePair<string, string>[] Secrets { get; } = secrets;

    /// <summary>Returns an actor system's configuration, with these secrets in place of empty ones.</summary>
    public static Config ConfigOf(ActorSystem system)
    {
        var config = system.Settings.Config;
        if (system.Settings.Setup.Get<SecretsSetup>() is not { HasValue: true } setup) return config;
        foreach (var (name, value) in setup.Value.Secrets)
        {
            var key = $"{ZabSettings.Path}.{name}";
            if (string.IsNullOrEmpty(config.GetString(key)))
                config = ConfigurationFactory.ParseString($"{key} = {value}").WithFallback(config);
        }
        return config;
    }
}
