namespace Aspire.Hosting.ApplicationModel;

/// <summary>An Akka.Zab server that runs with the application. Created by <c>AddZab</c>.</summary>
public sealed class ZabResource : ExecutableResource, IResourceWithConnectionString
{
    internal const string ClientEndpoint = "client", AkkaEndpoint = "akka", HttpEndpoint = "http";

    internal ZabResource(string name, string program, string workingDirectory)
        : base(name, IsLibrary(program) ? "dotnet" : program, workingDirectory)
    {
    }

    /// <summary>The endpoint for clients that use ZooKeeper's protocol.</summary>
    public EndpointReference Client => new(this, ClientEndpoint);

    /// <summary>The connection string: <c>HOST:PORT</c>.</summary>
    public ReferenceExpression ConnectionStringExpression =>
        ReferenceExpression.Create($"{Client.Property(EndpointProperty.HostAndPort)}");

    /// <summary>The persistent data folder; null for a temporary one.</summary>
    internal string? DataFolder { get; set; }

    internal static bool IsLibrary(string program) => program.EndsWith(".dll", StringComparison.OrdinalIgnoreCase);
}
