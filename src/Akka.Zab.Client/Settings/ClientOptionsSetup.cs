using Akka.Actor.Setup;

namespace Akka.Zab.Client;

/// <summary>Carries the client options that an application sets in code. HOCON cannot hold a certificate.</summary>
internal sealed class ClientOptionsSetup(Func<ZabClientOptions, ZabClientOptions> configure) : Setup
{
    public ZabClientOptions Apply(ZabClientOptions options) => configure(options);
}
