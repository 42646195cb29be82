using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Primitives;
using Microsoft.Extensions.ServiceDiscovery;

namespace Akka.Zab.Extensions.Tests.Registry;

public sealed class GatewayEndpointProviderTests
{
    [Fact]
    public async Task An_unresolved_service_is_resolved_again_as_soon_as_the_registry_changes()
    {
        using var registry = new CancellationTokenSource();
        var services = new ServiceCollection().AddServiceDiscoveryCore()
            .AddSingleton<IServiceEndpointProviderFactory>(new EmptyRegistry(registry.Token));
        services.AddReverseProxy();
        GatewayEndpointProvider.AddTo(services);
        await using var host = services.BuildServiceProvider();
        var found = await host.GetRequiredService<ServiceEndpointResolver>().GetEndpointsAsync("http://stock", default);
        Assert.Empty(found.Endpoints);

        await registry.CancelAsync();

        Assert.True(found.ChangeToken.HasChanged);
    }

    private sealed class EmptyRegistry(CancellationToken changed)
        : IServiceEndpointProviderFactory, IServiceEndpointProvider
    {
        public bool TryCreateProvider(
            ServiceEndpointQuery query, [NotNullWhen(true)] out IServiceEndpointProvider? provider)
        {
            provider = this;
            return true;
        }

        public ValueTask PopulateAsync(IServiceEndpointBuilder endpoints, CancellationToken cancellationToken)
        {
            var failure = new HttpRequestException("No instance is registered.");
            var next = changed.IsCancellationRequested ? CancellationToken.None : changed;
            RegistryEndpointProvider.Failures.Add(failure, new CancellationChangeToken(next));
            throw failure;
        }

        public ValueTask DisposeAsync() => default;
    }
}
