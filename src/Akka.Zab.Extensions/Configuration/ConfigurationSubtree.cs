using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Extensions;

/// <summary>
/// Reads a configuration with one znode for each value. A key that is left out gets the value of an earlier source,
/// such as <c>appsettings.json</c>. So an unreadable one fails a required first load, and later keeps its last value.
/// </summary>
internal sealed class ConfigurationSubtree(ZabConfigurationOptions options)
{
    private readonly SubtreeFollower _follower = new(options.Path) { RequiresReadableRoot = true };
    private ImmutableSortedDictionary<string, CachedZnode>? _znodes;
    private HashSet<string> _unreadable = [];

    /// <summary>Yields the values in one session, again after each change; null while the root is missing.</summary>
    /// <exception cref="NoAuthException">The root is unreadable, or any znode in a required first load.</exception>
    public async IAsyncEnumerable<Dictionary<string, string?>?> ReadAsync(
        ZabClient zab, ConfigurationErrors errors, [EnumeratorCancellation] CancellationToken stop)
    {
        SubtreeState? last = null;
        await foreach (var state in _follower.FollowAsync(zab, stop).ConfigureAwait(false))
        {
            if (state.ChangeCount == last?.ChangeCount && state.Unreadable.SetEquals(last.Unreadable)) continue;
            last = state;
            var unreadable = state.Unreadable.Where(static path => !IsKeeper(path)).ToHashSet();
            if (unreadable.Except(_unreadable).Order(StringComparer.Ordinal).ToArray() is [var first, ..] found)
            {
                if (_znodes is null && !options.Optional) throw new NoAuthException(first);
                errors.Warn(
                    $"The client may not read {first}{(found.Length > 1 ? $" and {found.Length - 1} more" : "")}. "
                    + "Such keys keep their last values, or are left out if they have none.");
            }
            _unreadable = unreadable;
            _znodes = state.Znodes.AddRange(_znodes?.Where(znode => unreadable.Contains(znode.Key)) ?? []);
            yield return state.Znodes.IsEmpty ? null : ConfigurationValues.OfSubtree(options.Path, _znodes);
        }
    }

    private static bool IsKeeper(string path) => path.EndsWith($"/{LastingZnode.Keeper}", StringComparison.Ordinal);
}
