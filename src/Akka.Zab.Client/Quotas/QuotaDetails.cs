namespace Akka.Zab.Client;

/// <summary>
/// Adds usage and limit to a quota error. The protocols carry only the error code, so the client reads the quota
/// znodes, whose ACLs also decide who sees the numbers.
/// </summary>
internal static class QuotaDetails
{
    public const string Refusal = "A hard quota would be exceeded.";

    /// <summary>How long an outage may delay the error, which is already certain.</summary>
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(5);

    /// <summary>Describes the readable hard quotas of a znode and its ancestors; null for another error.</summary>
    public static async ValueTask<string?> CauseOfAsync(
        ZabClient client, Request write, ZabError error, CancellationToken cancellationToken)
    {
        // The quota znodes are outside every chroot.
        if (error != ZabError.QuotaExceeded || client.ChrootPath is not null) return null;
        if (RequestValidation.PathOf(write) is not { } path) return null;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(MaxDelay);
        var cause = Refusal;
        try
        {
            foreach (var level in ZnodePath.Ancestors(path).Prepend(path).SkipLast(1))
                cause += await DescribeAsync(client.Unordered, level, limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            // The refusal matters more than its details.
        }
        return cause;
    }

    private static async Task<string> DescribeAsync(ZabClient client, string path, CancellationToken cancellationToken)
    {
        if (await ReadAsync("zookeeper_limits").ConfigureAwait(false) is not DataReply limits) return "";
        var hard = QuotaLimits.Parse(limits.Data) with { Count = -1, Bytes = -1 };
        if (hard is { HardCount: < 0, HardBytes: < 0 }) return "";
        return await ReadAsync("zookeeper_stats").ConfigureAwait(false) is DataReply usage
            ? $" {path} uses {hard.Describe(QuotaUsage.Parse(usage.Data))}."
            : "";

        Task<Reply> ReadAsync(string name) =>
            client.CallAsync(new GetData($"{ZnodePath.Quotas}{path}/{name}"), cancellationToken);
    }
}
