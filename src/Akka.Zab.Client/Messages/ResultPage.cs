using System.Buffers;
using Akka.Zab.Client.Jute;
using Akka.Zab.Client.Transport;

namespace Akka.Zab.Client;

/// <summary>The answer to <see cref="GetResults"/>. Both transports carry it in Jute encoding.</summary>
/// <param name="LastXid">No later write of the connection has taken effect, or ever will.</param>
/// <param name="Results">The results that the server still has, in order.</param>
/// <param name="More">True if it has further ones.</param>
internal sealed record ResultPage(int LastXid, IReadOnlyList<WriteResult> Results, bool More = false)
{
    /// <summary>Any write may have taken effect.</summary>
    public static ResultPage Unknown { get; } = new(int.MaxValue, []);

    /// <summary>None of the writes in question has taken effect.</summary>
    public static ResultPage None { get; } = new(0, []);

    /// <summary>Decodes a reply. An error or a malformed reply proves nothing.</summary>
    public static ResultPage Decode(Reply reply)
    {
        if (reply is not PieceReply piece) return Unknown;
        var reader = new JuteReader(piece.Bytes);
        var (lastXid, results) = (reader.ReadInt(), new List<WriteResult>());
        while (reader.Remaining > 0 && !reader.Malformed)
        {
            var xid = reader.ReadInt();
            if (Read(ref reader, inMulti: false) is not { } result) return Unknown;
            results.Add(new WriteResult(xid, result));
        }
        return reader.Malformed ? Unknown : new ResultPage(lastXid, results, piece.More && results.Count > 0);
    }

    public PieceReply Encode()
    {
        var bytes = new ArrayBufferWriter<byte>();
        var writer = new JuteWriter(bytes);
        Begin(ref writer, LastXid);
        foreach (var (xid, reply) in Results)
        {
            Begin(ref writer, xid);
            Write(ref writer, reply);
        }
        writer.Flush();
        return new PieceReply(bytes.WrittenSpan.ToArray(), More);
    }

    /// <summary>Writes a number, and reserves room for the bytes that follow it.</summary>
    private static void Begin(ref JuteWriter writer, int number, int bytes = 0)
    {
        writer.BeginPiece(sizeof(int) + bytes);
        writer.Int(number);
    }

    private static void Write(ref JuteWriter writer, Reply reply)
    {
        switch (reply)
        {
            case ErrorReply error:
                Begin(ref writer, (int)OpCode.Error, sizeof(int));
                writer.Int((int)error.Error);
                break;
            case StatReply set:
                Begin(ref writer, (int)OpCode.SetData, JuteWriter.StatSize);
                writer.Stat(set.Stat);
                break;
            case CreatedReply created:
                Begin(ref writer, (int)OpCode.Create2, JuteWriter.MaxSize(created.Path) + JuteWriter.StatSize);
                writer.String(created.Path);
                writer.Stat(created.Stat);
                break;
            case DataReply config:
                Begin(ref writer, (int)OpCode.Reconfig, JuteWriter.Size(config.Data) + JuteWriter.StatSize);
                writer.Buffer(config.Data);
                writer.Stat(config.Stat);
                break;
            case MultiReply multi:
                Begin(ref writer, (int)OpCode.Multi, 2 * sizeof(int));
                writer.Int((int)multi.Error);
                writer.Int(multi.Results.Count);
                foreach (var part in multi.Results) Write(ref writer, part);
                break;
            default:
                Begin(ref writer, (int)OpCode.Delete);
                break;
        }
    }

    private static Reply? Read(ref JuteReader reader, bool inMulti) => (OpCode)reader.ReadInt() switch
    {
        OpCode.Error => new ErrorReply((ZabError)reader.ReadInt()),
        OpCode.SetData => new StatReply(WireReplies.Stat(ref reader)),
        OpCode.Create2 => new CreatedReply(reader.ReadRequiredString(), WireReplies.Stat(ref reader)),
        OpCode.Reconfig => new DataReply(reader.ReadBuffer(), WireReplies.Stat(ref reader)),
        OpCode.Multi when !inMulti => ReadMulti(ref reader),
        OpCode.Delete => DoneReply.Instance,
        _ => null,
    };

    private static MultiReply? ReadMulti(ref JuteReader reader)
    {
        var (error, parts) = ((ZabError)reader.ReadInt(), new Reply[reader.ReadCount(sizeof(int))]);
        for (var i = 0; i < parts.Length; i++)
        {
            if (Read(ref reader, inMulti: true) is not { } part) return null;
            parts[i] = part;
        }
        return new MultiReply(parts, error);
    }
}
