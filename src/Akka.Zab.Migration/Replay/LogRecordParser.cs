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

    private enum Kind
    {
        CloseSession = -11,
        CreateSession = -10,
        Error = -1,
        Create = 1,
        Delete = 2,
        SetData = 5,
        SetAcl = 7,
        Check = 13,
        Multi = 14,
        Create2 = 15,
        Reconfig = 16,
        CreateContainer = 19,
        DeleteContainer = 20,
        CreateTtl = 21,
    }

    /// <summary>Returns the zxid of a payload that has at least <see cref="HeaderBytes"/>.</summary>
    public static long ZxidOf(ReadOnlySpan<byte> payload) => BinaryPrimitives.ReadInt64BigEndian(payload[12..]);

    /// <exception cref="InvalidDataException">The payload is malformed or of an unknown type.</exception>
    public static LogRecord Parse(ReadOnlySpan<byte> payload)
    {
        var reader = new JuteReader(payload);
        var (session, _, zxid, time) = (reader.ReadLong(), reader.ReadInt(), reader.ReadLong(), reader.ReadLong());
        var kind = (Kind)reader.ReadInt();
        LoggedChange[] changes = kind == Kind.Multi ? ReadMulti(ref reader, session)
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
            var kind = (Kind)reader.ReadInt();
            var part = new JuteReader(reader.ReadBytes(out _));
            if (ReadChange(ref part, kind, session) is { } change)
                changes.Add(change);
            ExpectEnd(part, kind);
            failed |= kind == Kind.Error;
        }

        // A failed multi is logged with the parts before the failure intact.
        return failed ? [] : [.. changes];
    }

    private static LoggedChange? ReadChange(ref JuteReader reader, Kind kind, long session)
    {
        switch (kind)
        {
            case Kind.CreateSession:
                return new LoggedChange.OpenSession(reader.ReadInt());
            case Kind.CloseSession:
                return new LoggedChange.CloseSession(ReadEphemerals(ref reader));
            case Kind.Create or Kind.Create2 or Kind.CreateContainer or Kind.CreateTtl:
                return ReadCreate(ref reader, kind, session);
            case Kind.Delete or Kind.DeleteContainer:
                return new LoggedChange.Delete(ReadPath(ref reader));
            case Kind.SetData or Kind.Reconfig:
                return new LoggedChange.SetData(ReadPath(ref reader), reader.ReadBuffer(), reader.ReadInt());
            case Kind.SetAcl:
                return new LoggedChange.SetAcl(ReadPath(ref reader), ReadAcl(ref reader), reader.ReadInt());
            case Kind.Check:
                reader.ReadBytes(out _);
                reader.ReadInt();
                return null;
            case Kind.Error:
                reader.ReadInt();
                return null;
            default:
                throw new InvalidDataException($"the record has the unknown type {(int)kind}");
        }
    }

    private static LoggedChange.Create ReadCreate(ref JuteReader reader, Kind kind, long session)
    {
        var (path, data, acl) = (ReadPath(ref reader), reader.ReadBuffer(), ReadAcl(ref reader));
        if (path.Length == 0)
            throw new InvalidDataException("the record creates the root");
        var owner = kind switch
        {
            Kind.CreateContainer => StoredOwner.Container,
            Kind.CreateTtl => 0,
            _ => reader.ReadBool() ? session : 0,
        };
        // Records written by ZooKeeper 3.3 end here.
        var creations = kind == Kind.Create && reader.Remaining == 0 ? -1 : reader.ReadInt();
        if (kind == Kind.CreateTtl)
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

    private static void ExpectEnd(in JuteReader reader, Kind kind)
    {
        if (reader.Malformed || reader.Remaining != 0)
            throw new InvalidDataException($"the record of type {(int)kind} is malformed");
    }
}
