using System.Collections.Immutable;
using System.Text;
using Akka.Actor;
using Akka.Zab.Client;

namespace Akka.Zab.Server.Host.ClusterMembership;

/// <summary>
/// The application nodes that a server knows. They are kept in a file, so that servers which were all down rejoin the
/// application's cluster instead of starting a second one.
/// </summary>
/// <remarks>One actor writes, and others may read.</remarks>
internal sealed class KnownNodes
{
    readonly string? _file;
    volatile ImmutableHashSet<Address> _applications;

    /// <param name="dataFolder">The server's data folder; null to keep the nodes in memory only.</param>
    public KnownNodes(string? dataFolder = null)
    {
        _file = dataFolder is null ? null : Path.Combine(dataFolder, "cluster-nodes");
        _applications = Load();
    }

    /// <summary>The nodes that can be in one cluster with this address: an earlier actor system may have had another name.</summary>
    public IEnumerable<Address> PeersOf(Address self) =>
        _applications.Where(node => node.System == self.System && node.Protocol == self.Protocol);

    /// <exception cref="IOException">The file cannot be written. The node is known in memory anyway.</exception>
    /// <exception cref="UnauthorizedAccessException">The same, for lack of permission.</exception>
    public void Add(Address node) => Save(_applications.Add(node));

    /// <inheritdoc cref="Add"/>
    public void Remove(Address node) => Save(_applications.Remove(node));

    /// <summary>Forgets the application nodes that are not among the members of the cluster that this server has joined.</summary>
    /// <inheritdoc cref="Add"/>
    public void Retain(IEnumerable<Address> members) => Save(_applications.Intersect(members));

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
        if (applications.SetEquals(_applications)) return;
        _applications = applications;
        if (_file is null) return;
        var lines = string.Concat(applications.Select(node => $"{node}\n"));
        OwnerOnly.Replace(_file, Encoding.UTF8.GetBytes(lines), syncs: false);
    }
}
