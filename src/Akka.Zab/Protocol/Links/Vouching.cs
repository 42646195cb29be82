using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Akka.Actor;

namespace Akka.Zab.Protocol;

/// <summary>
/// What a server says before there is a link, with the proof that it has the ensemble's secret: votes, and the two
/// messages that make a link. On the link its number, which nobody else knows, is proof enough.
/// </summary>
/// <param name="Life">The receiver's process, as it introduced itself; empty if it has not.</param>
/// <param name="Number">Greater each time, so that nothing counts twice.</param>
/// <param name="Statement">The message with its name.</param>
/// <param name="Proof">HMAC-SHA256 with the secret, over all of that and both addresses.</param>
internal sealed record Vouched(byte[] Life, long Number, byte[] Statement, byte[] Proof) : IServerMessage;

/// <summary>
/// The answer to a <see cref="Vouched"/> that is not for this process, or not new: how to say it again.
/// </summary>
/// <param name="About">The proof of what it answers.</param>
/// <param name="Life">A random number of this process.</param>
/// <param name="Number">The greatest number that it has heard from the other.</param>
/// <param name="Proof">As above.</param>
internal sealed record Introduction(byte[] About, byte[] Life, long Number, byte[] Proof) : IServerMessage;

/// <summary>What a server's word is worth.</summary>
internal enum Credit
{
    /// <summary>It has the secret, and says this now.</summary>
    Good,

    /// <summary>It has the secret, but this is for an earlier process, or was said before.</summary>
    Stale,

    /// <summary>It has another secret.</summary>
    None,
}

/// <summary>
/// The shared secret at work: makes and checks proofs, and remembers the servers that it has to do with. Each process has
/// a random number that others have to name, so nothing that was recorded counts for a later one. Sends nothing.
/// </summary>
/// <param name="secret">The same on every server.</param>
/// <param name="self">This server's address.</param>
internal sealed class Vouching(string secret, Address self)
{
    private const int MaxRemembered = 4;

    private readonly byte[] key = SHA256.HashData(Encoding.UTF8.GetBytes(secret));
    private readonly byte[] life = RandomNumberGenerator.GetBytes(16);
    private readonly Dictionary<string, Acquaintance> acquaintances = [];
    private long number;

    private enum Kind : byte
    {
        Vouched = 1,
        Introduction = 2,
    }

    private sealed class Acquaintance
    {
        public readonly Queue<(byte[] Proof, IServerMessage Message)> Said = new();
        public byte[] Life = [];
        public long Heard;
    }

    /// <summary>Whether something was said to a server at this address.</summary>
    public bool Knows(Address address) => acquaintances.ContainsKey(Name(address));

    public Vouched Say(IServerMessage message, Address to)
    {
        var other = Know(to);
        var statement = ServerCatalogue.Messages.Write(message);
        var proof = Prove(Kind.Vouched, self, to, other.Life, ++number, statement);
        if (other.Said.Count == MaxRemembered)
            other.Said.Dequeue();
        other.Said.Enqueue((proof, message));
        return new Vouched(other.Life, number, statement, proof);
    }

    public Credit Judge(Vouched vouched, Address from)
    {
        if (!IsProven(vouched.Proof, Prove(Kind.Vouched, from, self, vouched.Life, vouched.Number, vouched.Statement)))
            return Credit.None;
        var other = Know(from);
        if (!vouched.Life.AsSpan().SequenceEqual(life) || vouched.Number <= other.Heard)
            return Credit.Stale;
        other.Heard = vouched.Number;
        return Credit.Good;
    }

    /// <summary>The answer to what was stale, or had another secret.</summary>
    public Introduction Introduce(byte[] about, Address to)
    {
        var heard = acquaintances.TryGetValue(Name(to), out var other) ? other.Heard : 0;
        return new Introduction(about, life, heard, Prove(Kind.Introduction, self, to, life, heard, about));
    }

    /// <summary>Another process has introduced itself. What is to be said to it again, if that is news.</summary>
    public Credit Meet(Introduction introduction, Address from, out IServerMessage? again)
    {
        again = null;
        if (!IsProven(
            introduction.Proof,
            Prove(Kind.Introduction, from, self, introduction.Life, introduction.Number, introduction.About)))
        {
            return Credit.None;
        }

        var other = Know(from);
        again = other.Said.FirstOrDefault(said => said.Proof.AsSpan().SequenceEqual(introduction.About)).Message;
        if (again is null)
            return Credit.Stale;
        other.Life = introduction.Life;
        number = Math.Max(number, introduction.Number);
        while (other.Said.Dequeue().Message != again)
        {
        }

        return Credit.Good;
    }

    /// <summary>A question that only a holder of the secret can answer. Like the next two, it changes no state.</summary>
    public Vouched Challenge(Address to)
    {
        var nonce = RandomNumberGenerator.GetBytes(16);
        return new Vouched(nonce, 0, [], Prove(Kind.Vouched, self, to, nonce, 0, []));
    }

    /// <summary>The answer to a <see cref="Challenge"/>; null if that was made with another secret.</summary>
    public Introduction? Answer(Vouched challenge, Address from) =>
        IsProven(challenge.Proof, Prove(Kind.Vouched, from, self, challenge.Life, 0, []))
            ? new Introduction(challenge.Proof, life, 0, Prove(Kind.Introduction, self, from, life, 0, challenge.Proof))
            : null;

    /// <summary>Whether a holder of the secret has answered this challenge.</summary>
    public bool IsAnswer(Introduction answer, Vouched challenge, Address from) =>
        IsProven(answer.Proof, Prove(Kind.Introduction, from, self, answer.Life, answer.Number, challenge.Proof));

    private static bool IsProven(byte[]? proof, byte[] expected) => CryptographicOperations.FixedTimeEquals(proof, expected);

    private static string Name(Address address) => $"{address.System}@{address.Host}:{address.Port}";

    private Acquaintance Know(Address address)
    {
        var name = Name(address);
        if (!acquaintances.TryGetValue(name, out var other))
            acquaintances.Add(name, other = new Acquaintance());
        return other;
    }

    // Each part with its length, so that no two different sentences are the same bytes.
    private byte[] Prove(Kind kind, Address from, Address to, byte[]? life, long number, byte[]? statement)
    {
        using var hash = IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, key);
        Add([(byte)kind]);
        Add(Encoding.UTF8.GetBytes(Name(from)));
        Add(Encoding.UTF8.GetBytes(Name(to)));
        Add(life);
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, number);
        Add(bytes);
        Add(statement);
        return hash.GetHashAndReset();

        void Add(ReadOnlySpan<byte> part)
        {
            Span<byte> length = stackalloc byte[sizeof(int)];
            BinaryPrimitives.WriteInt32LittleEndian(length, part.Length);
            hash.AppendData(length);
            hash.AppendData(part);
        }
    }
}
