using System.Collections.Immutable;
using Akka.Actor;
using Akka.Zab.Client;

namespace Akka.Zab.Server.Host.ClusterMembership;

/// <summary>
/// The Akka cluster nodes that a server knows, kept across restarts of its actor system. Application nodes are also kept in a file,
/// so that servers which were all down rejoin the application's cluster instead of starting a second one.
/// </summary>
/// <param name="dataFolder">The server's data folder; null to keep the nodes in memory only.</param>
internal sealed class KnownNodes(string? dataFolder = null)
{
    readonly string? _file = dataFolder is null ? null : Path.Combine(dataFolder, "cluster-nodes");
    ImmutableHashSet<Address> _servers = [];
    ImmutableHashSet<Address>? _applications;

    ImmutableHashSet<Address> Applications => _applications ??= Load();

    /// <summary>The nodes that can be in one cluster with this address: an earlier actor system may have had another name.</summary>
    public IEnumerable<Address> PeersOf(Address self) =>
        _servers.Concat(Applications).Where(node => node.System == self.System && node.Protocol == self.Protocol);

    /// <exception cref="IOException">The file cannot be written. The node is known in memory anyway.</exception>
    /// <exception cref="UnauthorizedAccessException">The same, for lack of permission.</exception>
    public void Add(Address node, bool isServer)
    {
        if (isServer) _servers = _servers.Add(node);
        else Save(Applications.Add(node));
    }

    /// <inheritdoc cref="Add"/>
    public void Remove(Address node)
    {
        _servers = _servers.Remove(node);
        Save(Applications.Remove(node));
    }

    /// <summary>Forgets the application nodes that are not among the members of the cluster that this server has joined.</summary>
    /// <inheritdoc cref="Add"/>
    public void Retain(IEnumerable<Address> members) => Save(Applications.Intersect(members));

    // The file only holds hints, so a missing or damaged one never stops a server.
    ImmutableHashSet<Address> Load()
    {
        try
        {
            string[] lines = File.Exists(_file) ? File.ReadAllLines(_file) : [];
            return [.. lines.Select(line => SettingsReader.IsAddress(line, out var node) ? node : null).OfType<Address>()];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    void Save(ImmutableHashSet<Address> applications)
    {
        if (applications.SetEquals(Applications)) return;
        _applications = applications;
        if (_file is null) return;
        File.WriteAllLines($"{_file}.new", applications.Select(node => node.ToString()));
        File.Move($"{_file}.new", _file, overwrite: true);
    }
}
