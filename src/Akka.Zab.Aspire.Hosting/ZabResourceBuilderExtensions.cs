using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Aspire.Hosting;

/// <summary>Adds an Akka.Zab server to an Aspire application.</summary>
public static class ZabResourceBuilderExtensions
{
    /// <summary>
    /// Runs a server with the application. Resources that reference it get the connection string, which
    /// <c>builder.AddZabClient(name)</c> of Akka.Zab.Extensions reads. Resources that wait for it start once it serves.
    /// </summary>
    /// <remarks>
    /// Intended for development and tests: it runs one process without a container engine, and deletes its data when
    /// the application stops. When publishing, use <c>AddConnectionString(name)</c> instead to name the real servers.
    /// </remarks>
    /// <param name="builder">The application.</param>
    /// <param name="name">The name of the resource and of its connection string, such as <c>zab</c>.</param>
    /// <param name="port">The port for clients; null for a free one.</param>
    /// <param name="program">
    /// The <c>zab</c> program; by default the tool installed by <c>dotnet tool install --global Akka.Zab.Server</c>. A
    /// path is relative to the AppHost's folder, and may point to <c>zab.dll</c>. The resource fails to start if the
    /// program is missing.
    /// </param>
    /// <returns>The resource's builder.</returns>
    public static IResourceBuilder<ZabResource> AddZab(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, int? port = null, string program = "zab")
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(program);
        var resource = new ZabResource(name, ZabProgram.Find(program, builder.AppHostDirectory), builder.AppHostDirectory);
        var data = new TemporaryData(name);
        builder.Services.AddSingleton<IHostedService>(data);
        return builder.AddResource(resource)
            .WithEndpoint(port: port, scheme: "tcp", name: ZabResource.ClientEndpoint)
            .WithEndpoint(scheme: "tcp", name: ZabResource.AkkaEndpoint)
            .WithHttpEndpoint(name: ZabResource.HttpEndpoint)
            .WithHttpHealthCheck("/health/ready", endpointName: ZabResource.HttpEndpoint)
            .OnBeforeResourceStarted((zab, _, _) => ZabProgram.Exists(zab.Command)
                ? Task.CompletedTask
                : throw new DistributedApplicationException(
                    $"The program \"{zab.Command}\" was not found. Install the tool zab with: " +
                    "dotnet tool install --global Akka.Zab.Server"))
            .WithArgs(context =>
            {
                if (ZabResource.IsLibrary(program)) context.Args.Add(Path.GetFullPath(program, builder.AppHostDirectory));
                foreach (var argument in new object[]
                {
                    "dev", "--servers", "1", "--data", resource.DataFolder ?? data.Folder,
                    "--client-port", TargetPort(ZabResource.ClientEndpoint),
                    "--akka-port", TargetPort(ZabResource.AkkaEndpoint),
                    "--http-port", TargetPort(ZabResource.HttpEndpoint),
                }) context.Args.Add(argument);
            });

        EndpointReferenceExpression TargetPort(string endpoint) =>
            resource.GetEndpoint(endpoint).Property(EndpointProperty.TargetPort);
    }

    /// <summary>Stores the server's data in a folder, so that it survives restarts of the application.</summary>
    /// <param name="builder">The resource's builder.</param>
    /// <param name="folder">The folder, relative to the AppHost's. Only one application can use it at a time.</param>
    /// <returns>The resource's builder.</returns>
    public static IResourceBuilder<ZabResource> WithDataFolder(this IResourceBuilder<ZabResource> builder, string folder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(folder);
        builder.Resource.DataFolder = Path.GetFullPath(folder, builder.ApplicationBuilder.AppHostDirectory);
        return builder;
    }
}
