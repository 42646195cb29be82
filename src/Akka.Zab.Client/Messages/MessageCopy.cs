using System.Diagnostics.CodeAnalysis;

namespace Akka.Zab.Client;

/// <summary>
/// Copies the arrays and lists of messages that pass between an application and the library without being serialized.
/// A message that has none is returned as it is. Null parts stay null, for the receiver to refuse.
/// </summary>
internal static class MessageCopy
{
    public static Request Of(Request request) => request switch
    {
        WriteRequest write => Of(write),
        MultiRead multi => multi with { Operations = Of(multi.Operations) },
        AddAuth auth => auth with { Credentials = Of(auth.Credentials) },
        SaslLogin login => login with { Token = Of(login.Token) },
        SetWatches set => new SetWatches(set.SinceZxid, Of(set.Data), Of(set.Exist), Of(set.Children))
        {
            Persistent = Of(set.Persistent),
            Recursive = Of(set.Recursive),
        },
        _ => request,
    };

    public static WriteRequest Of(WriteRequest write) => write is Multi { Operations: { } operations } multi
        ? multi with { Operations = operations.Select(OfOperation).ToArray() }
        : OfOperation(write);

    public static Reply Of(Reply reply) => reply switch
    {
        DataReply { Data.Length: > 0 } read => read with { Data = Of(read.Data) },
        ChildrenReply children => children with { Names = Of(children.Names) },
        ChildrenPageReply page => page with { Names = Of(page.Names) },
        AclReply read => read with { Acl = read.Acl.ToArray() },
        PathsReply paths => paths with { Paths = Of(paths.Paths) },
        MultiReply multi => multi with { Results = multi.Results.Select(Of).ToArray() },
        _ => reply,
    };

    [return: NotNullIfNotNull(nameof(data))]
    public static byte[]? Of(byte[]? data) => data is { Length: > 0 } ? data.AsSpan().ToArray() : data;

    [return: NotNullIfNotNull(nameof(list))]
    public static IReadOnlyList<T>? Of<T>(IReadOnlyList<T>? list) => list switch
    {
        IInPlace<T> inPlace => inPlace.ToArray(),
        // The open ACL is a constant that is recognized by reference.
        _ => ReferenceEquals(list, Acl.Open) ? list : list?.ToArray(),
    };

    private static WriteRequest OfOperation(WriteRequest write) => write switch
    {
        SetData set => set with { Data = Of(set.Data) },
        Create create => create with { Data = Of(create.Data), Acl = Of(create.Acl) },
        SetAcl set => set with { Acl = Of(set.Acl) },
        _ => write,
    };
}
