namespace Akka.Zab.Client;

/// <summary>Checks a request on the caller's thread, so that a bad one harms only its own call.</summary>
internal static class RequestValidation
{
    /// <summary>
    /// Returns the refusal of a request with an invalid path, or null. The operations of a multi are left to the server, which
    /// answers each.
    /// </summary>
    /// <exception cref="ArgumentNullException">A required part of the request is null.</exception>
    public static ErrorReply? Check(Request request)
    {
        ThrowIfIncomplete(request);
        // A server would close the connection for an unknown request.
        if (request is IExtendedWrite && ExtendedWrites.NeedsMulti(request))
            return new ErrorReply(ZabError.Unimplemented) { Detail = "It is allowed only within a transaction." };
        return FaultOf(request) is { } fault ? new ErrorReply(ZabError.BadArguments) { Detail = fault } : null;
    }

    /// <summary>Describes what is wrong with a request's path; null if it is valid.</summary>
    public static string? FaultOf(Request request) =>
        PathOf(request) is { } path
            ? PathSyntax.Describe(path, request is Create create && create.Mode.IsSequential())
            : null;

    /// <summary>Returns the path of a request; null if it has none.</summary>
    public static string? PathOf(Request request) => request switch
    {
        ReadRequest read => read.Path,
        IPathWrite write => write.Path,
        _ => null,
    };

    private static void ThrowIfIncomplete(Request request)
    {
        switch (request)
        {
            case Multi multi:
                ThrowIfIncomplete(multi.Operations);
                break;
            case MultiRead multi:
                ThrowIfIncomplete(multi.Operations);
                break;
            case GetEphemerals read:
                ArgumentNullException.ThrowIfNull(read.Prefix, "prefix");
                break;
            case AddAuth auth:
                ArgumentNullException.ThrowIfNull(auth.Scheme, "scheme");
                ArgumentNullException.ThrowIfNull(auth.Credentials, "credentials");
                break;
            case ReadRequest or IPathWrite:
                ArgumentNullException.ThrowIfNull(PathOf(request), "path");
                if (request is Create create) ThrowIfIncomplete(create.Acl);
                else if (request is SetAcl set) ThrowIfIncomplete(set.Acl);
                break;
        }
    }

    private static void ThrowIfIncomplete(IReadOnlyList<Request> operations)
    {
        ArgumentNullException.ThrowIfNull(operations);
        for (var i = 0; i < operations.Count; i++)
            ThrowIfIncomplete(operations[i] ?? throw new ArgumentNullException(nameof(operations), $"Operation {i + 1} is null."));
    }

    private static void ThrowIfIncomplete(IReadOnlyList<Acl> acl)
    {
        ArgumentNullException.ThrowIfNull(acl);
        for (var i = 0; i < acl.Count; i++)
        {
            if (acl[i] is not { Scheme: not null, Id: not null })
                throw new ArgumentNullException(nameof(acl), $"Entry {i + 1} of the ACL lacks its scheme or its id.");
        }
    }
}
