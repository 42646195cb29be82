namespace Akka.Zab.Hosting;

/// <summary>
/// The two checks that keep a node from working beside its successor. They read its permit and its eviction record in
/// opposite orders, so at least one of them sees the znode that was created first.
/// </summary>
internal static class PermitRules
{
    /// <summary>A node's own check, after it has created its permit. It may then work while that lasts.</summary>
    public static async Task<bool> MayWorkAsync(Func<Task<bool>> hasPermit, Func<Task<bool>> hasRecord) =>
        await hasPermit().ConfigureAwait(false) && !await hasRecord().ConfigureAwait(false);

    /// <summary>Another node's check, before it deletes that node's holds. The node then never works again.</summary>
    public static async Task<bool> HasForfeitedAsync(Func<Task<bool>> hasPermit, Func<Task<bool>> hasRecord) =>
        await hasRecord().ConfigureAwait(false) && !await hasPermit().ConfigureAwait(false);
}
