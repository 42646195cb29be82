using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Discovery;

/// <summary>
/// Follows a service under every spelling of its name, because Akka.Management looks up an actor system's name in
/// lower case. Only the given spelling must be readable.
/// </summary>
/// <param name="zab">The client.</param>
/// <param name="path">The registry's znode.</param>
/// <param name="service">The name that is looked up.</param>
internal sealed class ServiceSpellings(ZabClient zab, string path, string service)
{
    private readonly Channel<Update> _updates = Channel.CreateBounded<Update>(1);

    /// <summary>Yields the instances, ordered by id, and again after each change. Call it once.</summary>
    public async IAsyncEnumerable<IReadOnlyList<ServiceInstance>> WatchAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var known = new SortedDictionary<string, IReadOnlyList<ServiceInstance>?>(StringComparer.Ordinal);
        var followers = new List<Task> { FollowAsync(NamesAsync(ended.Token), null, ended.Token) };
        try
        {
            await foreach (var update in _updates.Reader.ReadAllAsync(cancellationToken).ConfigureAwait(false))
            {
                if (update is Listed listed) known[listed.Spelling] = listed.Instances;
                foreach (var name in (update as Named)?.Spellings ?? [])
                    if (known.TryAdd(name, null)) followers.Add(FollowAsync(InstancesAsync(name), name, ended.Token));
                // A partial list could make a cluster's bootstrap miss the running nodes.
                if (update is Listed && !known.ContainsValue(null))
                    yield return [.. known.Values.SelectMany(static all => all!).OrderBy(IdOf, StringComparer.Ordinal)];
            }
        }
        finally
        {
            await ended.CancelAsync().ConfigureAwait(false);
            await Task.WhenAll(followers).ConfigureAwait(false);
        }
    }

    private static string IdOf(ServiceInstance instance) => instance.Id;

    private async IAsyncEnumerable<Update> NamesAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var children in zab.WatchChildrenAsync(path, cancellationToken).ConfigureAwait(false))
        {
            var names = children?.Names.Where(name => name.Equals(service, StringComparison.OrdinalIgnoreCase));
            yield return new Named([service, .. names ?? []]);
        }
    }

    private async IAsyncEnumerable<Update> InstancesAsync(
        string spelling, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var lists = new ZabServiceRegistry(zab, path).WatchAsync(spelling, cancellationToken);
        await foreach (var instances in lists.ConfigureAwait(false)) yield return new Listed(spelling, instances);
    }

    /// <summary>Passes on the updates of a spelling, or without one those of the names. Throws nothing.</summary>
    private async Task FollowAsync(IAsyncEnumerable<Update> updates, string? spelling, CancellationToken ended)
    {
        try
        {
            try
            {
                await foreach (var update in updates.WithCancellation(ended).ConfigureAwait(false))
                    await _updates.Writer.WriteAsync(update, ended).ConfigureAwait(false);
            }
            catch (NoAuthException e) when (spelling != service)
            {
                RecipeLog.Warn(zab, $"Lookups of {service} may miss instances that use another case: {e.Message}");
                Update none = spelling is null ? new Named([service]) : new Listed(spelling, []);
                await _updates.Writer.WriteAsync(none, ended).ConfigureAwait(false);
            }
        }
        catch (Exception e)
        {
            _updates.Writer.TryComplete(e);
        }
    }

    private abstract record Update;

    private sealed record Named(string[] Spellings) : Update;

    private sealed record Listed(string Spelling, IReadOnlyList<ServiceInstance> Instances) : Update;
}
