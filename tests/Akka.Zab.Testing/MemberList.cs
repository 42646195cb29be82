namespace Akka.Zab.Testing;

/// <summary>The members of an ensemble on loopback.</summary>
/// <param name="Ports">The remoting ports, in the order of the ids.</param>
public sealed record MemberList(params IReadOnlyList<int> Ports)
{
    public int FirstId { get; init; } = 1;

    public string SystemName { get; init; } = "zab";

    /// <summary>The client ports that the members publish, or null.</summary>
    public IReadOnlyList<int>? ClientPorts { get; init; }

    /// <summary>Leaves out <see cref="FixtureSettings.Member"/>, if the shipped times are the subject.</summary>
    public bool HasShippedTimes { get; init; }

    /// <summary>The list and <see cref="FixtureSettings.Member"/>. Later lines of a file override them.</summary>
    public string Hocon => $"""
        {(HasShippedTimes ? "" : FixtureSettings.Member)}
        akka.zab.members = [{string.Join(", ", Enumerable.Range(FirstId, Ports.Count).Select(Entry))}]
        """;

    public string AddressOf(int id) => $"akka.tcp://{SystemName}@127.0.0.1:{Ports[id - FirstId]}";

    private string Entry(int id)
    {
        var client = ClientPorts is null ? "" : $", client = \"127.0.0.1:{ClientPorts[id - FirstId]}\"";
        return $"{{ id = {id}, address = \"{AddressOf(id)}\"{client} }}";
    }
}
