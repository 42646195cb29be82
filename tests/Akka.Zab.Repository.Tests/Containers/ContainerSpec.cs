namespace Akka.Zab.Repo.Tests.Containers;

/// <summary>What a file asks of a container engine. Empty values leave the image's defaults.</summary>
/// <param name="Name">The DNS name, whose first label is the host name.</param>
/// <param name="Variables">Environment variables.</param>
/// <param name="Mounts">The file or folder of this machine for each path in the container.</param>
internal sealed record ContainerSpec(
    string Name, IReadOnlyDictionary<string, string> Variables, IReadOnlyDictionary<string, string> Mounts)
{
    public string User { get; init; } = "";

    public string[] EntryPoint { get; init; } = [];

    public string[] Arguments { get; init; } = [];
}
