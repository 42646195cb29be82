using System.Buffers.Binary;
using Akka.Zab.Client;
using Akka.Zab.Client.Jute;

namespace Akka.Zab.Migration;

/// <summary>Parses the payload of a log record, which is also what ZooKeeper's leader sends to its learners.</summary>
internal static class LogRecordParser
{
    /// <summary>The size of session, cxid, zxid, time and type.</summary>
    public const int HeaderBytes = 32;

    private const int DigestBytes = 12;

    // Only servers issue these two operations.
    private const OpCode CreateSession = (OpCode)(-10);
    private const OpCode DeleteContainer = (OpCode)20;

    /// <summary>Returns the zxid of a payload that has at least <see cref="HeaderBytes"/>.</summary>
    public static long ZxidOf(ReadOnlySpan<byte> payload) => BinaryPrimitives.ReadInt64BigEndian(payload[12..]);

    /// <exception cref="InvalidDataException">The payload is malformed or of an unknown type.</exception>
    public static LogRecord Parse(ReadOnlySpan<byte> payload)
    {
        var reader = new JuteReader(payload);
        var (session, _, zxid, time) = (reader.ReadLong(), reader.ReadInt(), reader.ReadLong(), reader.ReadLong());
        var kind = (OpCode)reader.ReadInt();
        LoggedChange[] changes = kind == OpCode.Multi ? ReadMulti(ref reader, session)
            : ReadChange(ref reader, kind, session) is { } change ? [change] : [];
        long? digest = null;
        if (reader.Remaining == DigestBytes)
        {
            var (version, value) = (reader.ReadInt(), reader.ReadLong());
            digest = version == FileFormat.DigestVersion ? value : null;
        }

        ExpectEnd(reader, kind);
        return new LogRecord(session, zxid, time, changes, digest);
    }

    private static LoggedChange[] ReadMulti(ref JuteReader reader, long session)
    {
        var changes = new List<LoggedChange>();
        var failed = false;
        for (var count = reader.ReadCount(smallest: 8); count > 0 && !reader.Malformed; count--)
        {
            var kind = (OpCode)reader.ReadInt();
            var part = new JuteReader(reader.ReadBytes(out _));
            if (ReadChange(ref part, kind, session) is { } change)
                changes.Add(change);
            ExpectEnd(part, kind);
            failed |= kind == OpCode.Error;
        }

        // A failed multi is logged with the parts before the failure intact.
        return failed ? [] : [.. changes];
    }

    private static LoggedChange? ReadChange(ref JuteReader reader, OpCode kind, long session)
    {
        switch (kind)
        {
            case CreateSession:
                return new LoggedChange.OpenSession(reader.ReadInt());
            case OpCode.CloseSession:
                return new LoggedChange.CloseSession(ReadEphemerals(ref reader));
            case OpCode.Create or OpCode.Create2 or OpCode.CreateContainer or OpCode.CreateTtl:
                return ReadCreate(ref reader, kind, session);
            case OpCode.Delete or DeleteContainer:
                return new LoggedChange.Delete(ReadPath(ref reader));
            case OpCode.SetData or OpCode.Reconfig:
                return new LoggedChange.SetData(ReadPath(ref reader), reader.ReadBuffer(), reader.ReadInt());
            case OpCode.SetAcl:
                return new LoggedChange.SetAcl(ReadPath(ref reader), ReadAcl(ref reader), reader.ReadInt());
            case OpCode.Check:
                reader.ReadBytes(out _);
                reader.ReadInt();
                return null;
            case OpCode.Error:
                reader.ReadInt();
                return null;
            default:
                throw new InvalidDataException($"the record has the unknown type {(int)kind}");
        }
    }

    private static LoggedChange.Create ReadCreate(ref JuteReader reader, OpCode kind, long session)
    {
        var (path, data, acl) = (ReadPath(ref reader), reader.ReadBuffer(), ReadAcl(ref reader));
        if (path.Length == 0)
            throw new InvalidDataException("the record creates the root");
        var owner = kind switch
        {
            OpCode.CreateContainer => StoredOwner.Container,
            OpCode.CreateTtl => 0,
            _ => reader.ReadBool() ? session : 0,
        };
        // Records written by ZooKeeper 3.3 end here.
        var creations = kind == OpCode.Create && reader.Remaining == 0 ? -1 : reader.ReadInt();
        if (kind == OpCode.CreateTtl)
            owner = StoredOwner.OfTtl(reader.ReadLong());
        return new LoggedChange.Create(path, data, acl, owner, creations);
    }

    private static byte[][] ReadEphemerals(ref JuteReader reader)
    {
        // A list of two paths does not fit into 12 bytes, so those are a digest.
        var ahead = reader;
        if (reader.Remaining == 0 || (reader.Remaining == DigestBytes && ahead.ReadInt() == FileFormat.DigestVersion))
            return [];
        var paths = new byte[reader.ReadCount(smallest: sizeof(int))][];
        for (var i = 0; i < paths.Length; i++)
            paths[i] = ReadPath(ref reader);
        return paths;
    }

    private static byte[] ReadPath(ref JuteReader reader) => reader.ReadBytes(out _) switch
    {
        [(byte)'/'] => [],
        [(byte)'/', .., not (byte)'/'] path => path.ToArray(),
        _ => throw new InvalidDataException("the record has an invalid path"),
    };

    private static IReadOnlyList<Acl> ReadAcl(ref JuteReader reader)
    {
        var entries = new Acl[reader.ReadCount(smallest: 12)];
        for (var i = 0; i < entries.Length; i++)
        {
            entries[i] = new Acl(
                (Permissions)reader.ReadInt(),
                StoredAcl.Text(reader.ReadBytes(out _)),
                StoredAcl.Text(reader.ReadBytes(out _)));
        }

        return StoredAcl.Of(entries);
    }

    private static void ExpectEnd(in JuteReader reader, OpCode kind)
    {
        if (reader.Malformed || reader.Remaining != 0)
            throw new InvalidDataException($"the record of type {(int)kind} is malformed");
    }
}
