using System.Text;
using Akka.Zab.Client.Transport;

namespace Akka.Zab.Client.Restoring;

/// <summary>Operations that must share a transaction, and one more for the end of that transaction.</summary>
internal readonly record struct OperationGroup(IReadOnlyList<WriteRequest> Operations, WriteRequest? AtEnd = null);

/// <summary>Fills transactions up to the request limit.</summary>
internal static class TransactionPacker
{
    /// <summary>An upper bound for the header of a request, and for the fixed fields of a plain operation.</summary>
    private const int FixedBytes = 40;

    private const int StatBytes = 68;

    public static IEnumerable<WriteRequest> Pack(IEnumerable<OperationGroup> groups, Destination to)
    {
        List<WriteRequest> operations = [], atEnd = [];
        long bytes = FixedBytes;
        foreach (var group in groups.Where(static group => group.Operations.Count > 0))
        {
            // A plain multi cannot set an ACL.
            var size = group.Operations is [SetAcl] && !to.IsExtended
                ? int.MaxValue
                : SizeOf([.. group.Operations, group.AtEnd], to);
            if (operations.Count > 0 && bytes + size > to.TransactionBytes)
            {
                yield return Transaction([.. operations, .. atEnd]);
                (operations, atEnd, bytes) = ([], [], FixedBytes);
            }
            operations.AddRange(group.Operations);
            if (group.AtEnd is { } last) atEnd.Add(last);
            bytes += size;
        }
        if (operations.Count > 0) yield return Transaction([.. operations, .. atEnd]);
    }

    /// <summary>True if the operations fit into one request, even if that exceeds the wanted size.</summary>
    public static bool Fit(IEnumerable<WriteRequest?> operations, Destination to) =>
        FixedBytes + SizeOf(operations, to)
        <= (to.RequestLimit < int.MaxValue ? to.RequestLimit : to.TransactionBytes);

    /// <summary>Checks that the server accepts the size of each transaction, and returns their number.</summary>
    /// <exception cref="ZabException">A value exceeds the server's request limit.</exception>
    public static int RequireSizes(IEnumerable<WriteRequest> transactions, Destination to)
    {
        var count = 0;
        foreach (var write in transactions)
        {
            count++;
            if (write is not Multi && SizeIfTooLarge(write, to) is { } bytes)
                throw ErrorDetails.TooLarge(bytes, to.RequestLimit).ToException(RequestValidation.PathOf(write));
        }
        return count;
    }

    /// <summary>Returns the bytes of a single write that exceeds the server's limit; null if it fits.</summary>
    public static int? SizeIfTooLarge(WriteRequest write, Destination to)
    {
        if (SizeOf([write], to) <= to.RequestLimit) return null;
        var bytes = WireRequests.ExactSize(Chroot.At(to.Chroot ?? "")?.Into(write) ?? write);
        return bytes > to.RequestLimit ? bytes : null;
    }

    // The largest znodes fit into a request, but not into a multi.
    private static WriteRequest Transaction(WriteRequest[] operations) =>
        operations is [var only] && !ExtendedWrites.NeedsMulti(only) ? only : new Multi(operations);

    private static long SizeOf(IEnumerable<WriteRequest?> operations, Destination to) =>
        operations.OfType<WriteRequest>().Sum(operation =>
            FixedBytes + Encoding.UTF8.GetByteCount(to.Chroot + RequestValidation.PathOf(operation)) + operation switch
            {
                Create create => (create.Data?.Length ?? 0) + SizeOf(create.Acl),
                SetData set => set.Data?.Length ?? 0,
                SetAcl set => SizeOf(set.Acl),
                CheckUnchanged => StatBytes,
                _ => 0,
            });

    private static long SizeOf(IReadOnlyList<Acl> acl) =>
        acl.Sum(static entry => 12L + entry.Scheme.Length + Encoding.UTF8.GetByteCount(entry.Id));
}
