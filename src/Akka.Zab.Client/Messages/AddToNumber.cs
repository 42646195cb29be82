using System.Globalization;
using System.Text;

namespace Akka.Zab.Client;

/// <summary>
/// Add to a number that a znode stores as decimal digits. Needs READ and WRITE, and is not allowed in a
/// <see cref="Multi"/>. Answered by a <see cref="DataReply"/> with the sum, or by <see cref="ZabError.BadArguments"/>
/// unless the add <see cref="AppliesTo"/> the znode.
/// </summary>
/// <param name="Path">The znode's absolute path.</param>
/// <param name="Amount">What to add; negative to subtract.</param>
/// <param name="Version">
/// The version that the znode must have, or -1 for any. While other clients compare-and-set the znode, an add with -1
/// fails with <see cref="ZabError.BadVersion"/>.
/// </param>
internal sealed record AddToNumber(string Path, long Amount, int Version = -1) : WriteRequest, IExtendedWrite
{
    /// <summary>True if the sum of two such numbers cannot overflow.</summary>
    public static bool IsInRange(Int128 number) => Int128.Abs(number) < 1L << 62;

    /// <summary>
    /// True if the leader can add to a znode. A first write is left to the client, which may have to keep a container.
    /// </summary>
    public static bool AppliesTo(int version, ReadOnlySpan<byte> data, out long number) =>
        TryParse(data, out number) && IsInRange(number) && version != 0;

    /// <summary>Reads a counter's data, where no data means 0.</summary>
    public static bool TryParse(ReadOnlySpan<byte> data, out long number) =>
        long.TryParse(data, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out number) || data.IsEmpty;

    public static byte[] Format(long number) => Encoding.ASCII.GetBytes(number.ToString(CultureInfo.InvariantCulture));

    WriteRequest IPathWrite.At(string path) => this with { Path = path };
}
