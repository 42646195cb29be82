using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace Akka.Zab.AppHosts.Tests;

/// <summary>Runs the AppHost sample of the manual.</summary>
public class ManualSamplesTests
{
    [Fact]
    public void A_project_references_the_server_and_waits_for_it()
    {
        var builder = DistributedApplication.CreateBuilder();

        var zab = builder.AddZab("zab");
        builder.AddProject<Projects.Orders>("orders").WithReference(zab).WaitFor(zab);

        var orders = builder.Resources.Single(resource => resource.Name == "orders");
        Assert.Contains(orders.Annotations.OfType<WaitAnnotation>(), wait => wait.Resource == zab.Resource);
    }

    /// <summary>Stands in for the classes that Aspire's SDK generates.</summary>
    private static class Projects
    {
        public sealed class Orders : IProjectMetadata
        {
            public string ProjectPath => "Orders.csproj";

            public LaunchSettings LaunchSettings { get; } = new();
        }
    }
}
