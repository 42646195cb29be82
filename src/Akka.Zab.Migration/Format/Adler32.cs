namespace Akka.Zab.Migration;

/// <summary>The checksum of snapshots and log records (RFC 1950). The default value is that of no bytes.</summary>
internal struct Adler32
{
    private const uint Modulus = 65521;

    // The sums cannot overflow within this many bytes.
    private const int Run = 5552;

    // Stored with its lowest bit inverted, because the sum starts at 1.
    private uint state;

    public readonly uint Value => state ^ 1;

    public static uint Of(ReadOnlySpan<byte> bytes)
    {
        var checksum = default(Adler32);
        checksum.Append(bytes);
        return checksum.Value;
    }

    public void Append(ReadOnlySpan<byte> bytes)
    {
        var (low, high) = (Value & 0xFFFF, Value >> 16);
        while (!bytes.IsEmpty)
        {
            var run = bytes[..Math.Min(Run, bytes.Length)];
            foreach (var value in run)
            {
                low += value;
                high += low;
            }

            (low, high) = (low % Modulus, high % Modulus);
            bytes = bytes[run.Length..];
        }

        state = ((high << 16) | low) ^ 1;
    }
}
