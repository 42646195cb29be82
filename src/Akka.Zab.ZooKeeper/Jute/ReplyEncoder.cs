using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.ZooKeeper.Jute;

/// <summary>What becomes of the connection after a reply.</summary>
internal enum AfterReply
{
    GoOn,
    Close,

    /// <summary>It closes, and the session is closed, too.</summary>
    CloseWithSession,
}

/// <summary>
/// Turns the outputs of a session into frames. A long reply to a read is written in pieces: as long as
/// <see cref="IsInReply"/>, nothing else may be encoded.
/// </summary>
/// <param name="maxReply">
/// The longest reply to a read, in bytes; in the place of a longer one there is an error. What a write has done is told
/// at any length.
/// </param>
/// <param name="onTooLong">Called for each reply that is too long.</param>
internal sealed class ReplyEncoder(int maxReply = int.MaxValue, Action? onTooLong = null)
{
    const int EventXid = -1;
    const int PingXid = -2;
    const int SyncConnected = 3;

    LongReply? _rest;

    /// <summary>Whether there is more of the reply that was encoded last.</summary>
    public bool IsInReply => _rest is not null;

    /// <summary>Goes on with that reply until so much is written.</summary>
    public void GoOn(ref JuteWriter writer, long until)
    {
        if (_rest!.Write(ref writer, until)) _rest = null;
    }

    /// <summary>Writes an event, or a reply with the next of <paramref name="shapes"/>.</summary>
    public AfterReply Encode(ref JuteWriter writer, in ClientOutput output, PendingShapes shapes)
    {
        if (output.Content is WatchEvent happened)
        {
            Event(ref writer, happened);
            return AfterReply.GoOn;
        }

        var shape = shapes.Take();
        if (shape == ReplyShape.Token) return Token(ref writer, output);
        if (output.Content is ErrorReply { Error: ZabError.SessionClosedRequireAuth })
        {
            Bare(ref writer, shape == ReplyShape.Ping ? PingXid : output.Xid, 0, ZabError.SessionClosedRequireAuth);
            return AfterReply.Close;
        }
        switch (shape)
        {
            case ReplyShape.Silent:
                return AfterReply.GoOn;
            case ReplyShape.Ping:
                Bare(ref writer, PingXid, output.Zxid, ErrorOf(output.Content));
                return AfterReply.GoOn;
            case ReplyShape.Multi:
                Multi(ref writer, output, shapes);
                return AfterReply.GoOn;
            case ReplyShape.Auth:
                var refusal = ErrorOf(output.Content);
                Bare(ref writer, output.Xid, 0, refusal);
                return refusal == ZabError.Ok ? AfterReply.GoOn : AfterReply.Close;
            case ReplyShape.Close:
                var closing = ErrorOf(output.Content);
                Bare(ref writer, output.Xid, output.Zxid, closing);
                return closing == ZabError.Ok ? AfterReply.CloseWithSession : AfterReply.Close;
            case ReplyShape.UnknownOperation:
                Bare(ref writer, output.Xid, -1, ErrorOf(output.Content));
                return AfterReply.Close;
        }

        if (output.Content is ErrorReply error)
        {
            Bare(ref writer, output.Xid, output.Zxid, error.Error);
            return AfterReply.GoOn;
        }
        var size = ReplySize.Header + ReplySize.OfBody(output.Content, shape);
        if (IsOfRead(output.Content) && size > Math.Min(maxReply, LongReply.Threshold))
        {
            if (size > maxReply) TooLong(ref writer, output);
            else _rest = LongReply.Of(output, shape, (int)size);
            return AfterReply.GoOn;
        }
        writer.Begin(checked((int)size));
        writer.ReplyHeader(output.Xid, output.Zxid, ZabError.Ok);
        Body(ref writer, output.Content, shape);
        writer.End();
        return AfterReply.GoOn;
    }

    static ZabError ErrorOf(IZabMessage reply) => reply is ErrorReply error ? error.Error : ZabError.Ok;

    static bool IsOfRead(IZabMessage reply) => reply is DataReply or ChildrenReply or ChildrenPageReply or PathsReply or AclReply;

    static void Event(ref JuteWriter writer, WatchEvent happened)
    {
        writer.Begin(ReplySize.Header + 8 + JuteWriter.MaxSize(happened.Path));
        writer.ReplyHeader(EventXid, happened.Zxid, ZabError.Ok);
        writer.Int((int)happened.Type);
        writer.Int(SyncConnected);
        writer.String(happened.Path);
        writer.End();
    }

    static void Bare(ref JuteWriter writer, int xid, long zxid, ZabError error)
    {
        writer.Begin(ReplySize.Header);
        writer.ReplyHeader(xid, zxid, error);
        writer.End();
    }

    // Even a refusal has a body.
    static AfterReply Token(ref JuteWriter writer, in ClientOutput output)
    {
        var token = (output.Content as SaslReply)?.Token;
        var refusal = ErrorOf(output.Content);
        writer.Begin(ReplySize.Header + JuteWriter.Size(token));
        writer.ReplyHeader(output.Xid, 0, refusal);
        writer.Buffer(token);
        writer.End();
        return refusal == ZabError.Ok ? AfterReply.GoOn : AfterReply.Close;
    }

    void TooLong(ref JuteWriter writer, in ClientOutput output)
    {
        onTooLong?.Invoke();
        Bare(ref writer, output.Xid, output.Zxid, ZabError.MarshallingError);
    }

    /// <summary>What follows the header.</summary>
    public static void Body(ref JuteWriter writer, IZabMessage content, ReplyShape shape)
    {
        switch (content)
        {
            case DataReply data when shape == ReplyShape.Data:
                writer.Buffer(data.Data is not null, data.Data);
                writer.Stat(data.Stat);
                break;
            case StatReply stat when shape == ReplyShape.Stat:
                writer.Stat(stat.Stat);
                break;
            case CreatedReply created when shape is ReplyShape.Path or ReplyShape.PathAndStat:
                writer.String(created.Path);
                if (shape == ReplyShape.PathAndStat) writer.Stat(created.Stat);
                break;
            case ChildrenReply children when shape is ReplyShape.Children or ReplyShape.ChildrenAndStat:
                Names(ref writer, children.Names);
                if (shape == ReplyShape.ChildrenAndStat) writer.Stat(children.Stat);
                break;
            case ChildrenPageReply page when shape == ReplyShape.ChildrenPage:
                Names(ref writer, page.Names);
                writer.Stat(page.Stat);
                writer.Bool(page.More);
                break;
            case AclReply acl when shape == ReplyShape.Acl:
                writer.Acl(acl.Acl);
                writer.Stat(acl.Stat);
                break;
            case WhoAmIReply who when shape == ReplyShape.Identities:
                writer.Int(who.Identities.Count);
                foreach (var identity in who.Identities)
                {
                    writer.String(identity.Scheme);
                    writer.String(identity.Id);
                }
                break;
            case SyncReply sync when shape == ReplyShape.Path:
                writer.String(sync.Path);
                break;
            case BackupReply backup when shape == ReplyShape.Backup:
                writer.Long(backup.Zxid);
                writer.Buffer(backup.Bytes);
                break;
            case PieceReply piece when shape == ReplyShape.Piece:
                writer.Buffer(piece.Bytes);
                writer.Bool(piece.More);
                break;
            case CountReply count when shape == ReplyShape.Count:
                writer.Int(count.Count);
                break;
            case PathsReply paths when shape == ReplyShape.Paths:
                Names(ref writer, paths.Paths);
                break;
            case DoneReply when shape == ReplyShape.Zero:
                writer.Int(0);
                break;
            case DoneReply when shape == ReplyShape.Bare:
                break;
            default:
                throw Mismatch(content, shape.ToString());
        }
    }

    // A list of children is still in the tree's own form: it is never made into strings.
    static void Names(ref JuteWriter writer, IReadOnlyList<string> names)
    {
        writer.Int(names.Count);
        if (names is ChildNames listed && listed.ShouldShare())
        {
            foreach (var chunk in listed.Sized) writer.Bytes(chunk.Span);
            return;
        }
        if (names is ChildNames inTree)
        {
            foreach (ref readonly var child in inTree) writer.Utf8(child.Head.Name);
            return;
        }
        foreach (var name in ReplySize.Strings(names)) writer.String(name);
    }

    // A multi that failed has error 0 in its header; what failed is in the results.
    void Multi(ref JuteWriter writer, in ClientOutput output, PendingShapes shapes)
    {
        var count = shapes.TakeCount();
        if (output.Content is not MultiReply multi)
        {
            shapes.SkipTypes(count);
            if (output.Content is not ErrorReply error) throw Mismatch(output.Content, nameof(ReplyShape.Multi));
            Bare(ref writer, output.Xid, output.Zxid, error.Error);
            return;
        }

        var results = multi.Results;
        if (results.Count != count) throw Mismatch(multi, $"{nameof(ReplyShape.Multi)} of {count} operations");
        var size = ReplySize.OfMulti(multi, out var reads);
        if (reads && size > Math.Min(maxReply, LongReply.Threshold))
        {
            var types = new OpCode[count];
            for (var i = 0; i < count; i++) types[i] = shapes.TakeType();
            if (size > maxReply) TooLong(ref writer, output);
            else _rest = LongReply.OfMulti(output, results, types, (int)size);
            return;
        }
        writer.Begin(checked((int)size));
        writer.ReplyHeader(output.Xid, output.Zxid, ZabError.Ok);
        for (var i = 0; i < count; i++) Result(ref writer, results[i], shapes.TakeType());
        writer.MultiHeader((int)OpCode.Error, true, -1);
        writer.End();
    }

    /// <summary>One result of a multi.</summary>
    public static void Result(ref JuteWriter writer, Reply result, OpCode type)
    {
        if (result is ErrorReply error)
        {
            writer.MultiHeader((int)OpCode.Error, false, (int)error.Error);
            writer.Int((int)error.Error);
            return;
        }
        writer.MultiHeader((int)type, false, 0);
        Body(ref writer, result, ReplyShapes.Of(type));
    }

    static InvalidOperationException Mismatch(IZabMessage content, string expected)
        => new($"The session replied with {content.GetType().Name}, but the request expects {expected}.");
}
