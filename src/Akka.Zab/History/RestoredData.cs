using Akka.Zab.Tree;

namespace Akka.Zab.History;

/// <summary>
/// Identifies a tree that an operator has restored, or given a sequence jump. An ensemble that starts from it has the
/// fingerprint and the time of that start in its id, which all its servers store and send with their votes.
/// </summary>
/// <param name="Fingerprint">24 bits that are equal for equal trees and jumps.</param>
/// <param name="Time">When the command ran, in seconds since 2025.</param>
internal sealed record RestoredData(int Fingerprint, int Time)
{
    private const int FingerprintBits = 24;
    private const int FingerprintMask = (1 << FingerprintBits) - 1;

    /// <param name="tree">The tree before the jump.</param>
    /// <param name="sequenceJump">The sequence numbers that are skipped.</param>
    /// <param name="unixMs">The wall clock.</param>
    public static RestoredData Of(ZnodeTree tree, int sequenceJump, long unixMs)
    {
        using var hasher = new TreeHasher(tree);
        long? digest = null;
        while (digest is null)
            digest = hasher.Step();
        // The multiplication carries every bit of the sum into the highest ones.
        var mixed = unchecked((ulong)(digest.Value + tree.LastZxid + sequenceJump) * 0x9E3779B97F4A7C15);
        return new((int)(mixed >> (64 - FingerprintBits)), EpochOrigin.EpochAt(unixMs));
    }

    /// <summary>The id of an ensemble that starts from this data now.</summary>
    public long NewEnsembleId(long unixMs, Random random) => ((long)Math.Max(Time, EpochOrigin.EpochAt(unixMs)) << 32)
        | (random.NextInt64(1, 256) << FingerprintBits) | (uint)Fingerprint;

    /// <summary>
    /// True if the ensemble started from this data, and not before the command. One that started earlier may have
    /// writes that this restore was meant to discard.
    /// </summary>
    public bool IsOriginOf(long ensembleId) =>
        ensembleId != 0 && (ensembleId & FingerprintMask) == Fingerprint && ensembleId >> 32 >= Time;
}
