using System.Buffers.Binary;

namespace Akka.Zab.Migration;

/// <summary>ZooKeeper stores no session passwords: it derives each from the id with <c>java.util.Random</c>.</summary>
internal static class SessionPassword
{
    private const long Seed = 0xB3415C00;
    private const long Multiplier = 0x5DEECE66D;

    public static byte[] Of(long sessionId)
    {
        var password = new byte[16];
        var state = sessionId ^ Seed ^ Multiplier;
        for (var at = 0; at < password.Length; at += sizeof(int))
        {
            // The generator has 48 bits. The higher ones never affect those, so they need no mask.
            state = unchecked((state * Multiplier) + 11);
            BinaryPrimitives.WriteInt32LittleEndian(password.AsSpan(at), unchecked((int)(state >> 16)));
        }

        return password;
    }
}
