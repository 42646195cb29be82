using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace Akka.Zab.AppHosts.Tests;

/// <summary>Runs the AppHost sample of the manual.</summary>
public class ManualSamplesTests
{
    [Fact]
    public void A_project_references_the_server_and_waits_for_it()
    {
        using var folder = new TestFolder();
        var project = Directory.CreateDirectory(Path.Combine(folder, "Orders")).FullName;
        File.WriteAllText(Path.Combine(project, "Orders.csproj"), "<Project />");
        var builder = DistributedApplication.CreateBuilder(
            new DistributedApplicationOptions { ProjectDirectory = Path.Combine(folder, "AppHost") });

        var zab = builder.AddZab("zab");
        builder.AddDotnetProject("orders", "../Orders/Orders.csproj").WithReference(zab).WaitFor(zab);

        var orders = builder.Resources.Single(resource => resource.Name == "orders");
        Assert.Contains(orders.Annotations.OfType<WaitAnnotation>(), wait => wait.Resource == zab.Resource);
    }
}
