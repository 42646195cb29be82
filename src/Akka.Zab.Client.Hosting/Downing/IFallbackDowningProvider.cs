using Akka.Cluster;

namespace Akka.Zab.Hosting;

/// <summary>A downing provider that runs another one whenever it cannot decide itself.</summary>
internal interface IFallbackDowningProvider : IDowningProvider
{
    IDowningProvider Fallback { get; }
}
