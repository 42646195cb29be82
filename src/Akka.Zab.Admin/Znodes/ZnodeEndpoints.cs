using System.Text.Json;
using Akka.Zab.Admin.Security;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Microsoft.AspNetCore.Http;

namespace Akka.Zab.Admin.Znodes;

/// <summary>The HTTP handlers of <c>/znodes</c>. They read and write in the caller's own session, so the ACLs apply.</summary>
internal sealed class ZnodeEndpoints(CallerSessions sessions)
{
    /// <summary>The URL path of the root znode.</summary>
    public const string Prefix = "/znodes";

    const int LongestWait = 600, UsualWait = 60;

    static readonly TimeSpan _patience = TimeSpan.FromSeconds(10);
    static readonly JsonWriterOptions _options = new() { Indented = true, Encoder = ZnodeJson.Encoder };

    /// <summary>A response: its status, and a function that writes the properties of its JSON object.</summary>
    readonly record struct Answer(int Status, Action<Utf8JsonWriter> Write);

    /// <summary>Executes a request for the znode at <paramref name="path"/>, until <paramref name="limit"/> is cancelled.</summary>
    delegate Task<Answer> Operation(HttpRequest request, Caller caller, string path, CancellationTokenSource limit);

    public Task GetAsync(HttpContext http) => RunAsync(http, (request, caller, path, limit) =>
        request.Query.ContainsKey("acl") ? GetAclAsync(caller, path, limit.Token)
        : request.Query.ContainsKey("children")
            ? GetChildrenAsync(new ZnodeQuery(request.Query, "children", "after", "limit", "since", "wait"), caller, path, limit)
            : GetDataAsync(new ZnodeQuery(request.Query, "since", "wait"), caller, path, limit));

    public Task PostAsync(HttpContext http) => RunAsync(http, (request, caller, path, limit) =>
        CreateAsync(request, new ZnodeQuery(request.Query, "sequential"), caller, path, limit.Token));

    public Task PutAsync(HttpContext http) => RunAsync(http, (request, caller, path, limit) =>
        SetAsync(request, new ZnodeQuery(request.Query, "version"), caller, path, limit.Token));

    public Task DeleteAsync(HttpContext http) => RunAsync(http, (request, caller, path, limit) =>
        DeleteAsync(new ZnodeQuery(request.Query, "version"), caller, path, limit.Token));

    public static Task MethodNotAllowedAsync(HttpContext http) =>
        WriteAsync(http, Error(StatusCodes.Status405MethodNotAllowed, "A znode takes GET, POST, PUT and DELETE."));

    static async Task RunAsync(HttpContext http, Operation operation) =>
        await WriteAsync(http, await TryAsync(http, operation).ConfigureAwait(false)).ConfigureAwait(false);

    static Task WriteAsync(HttpContext http, Answer answer)
    {
        var body = new MemoryStream();
        using (var writer = new Utf8JsonWriter(body, _options))
        {
            writer.WriteStartObject();
            answer.Write(writer);
            writer.WriteEndObject();
        }
        return http.WriteAsync(answer.Status, Responses.Json, body.GetBuffer().AsMemory(0, (int)body.Length));
    }

    static async Task<Answer> TryAsync(HttpContext http, Operation operation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted);
        try
        {
            limit.CancelAfter(_patience);
            return await operation(http.Request, CallerIdentity.Of(http.User), $"/{http.Request.RouteValues["path"]}", limit).ConfigureAwait(false);
        }
        catch (FormatException e)
        {
            return Error(StatusCodes.Status400BadRequest, e.Message);
        }
        catch (ZabException e)
        {
            return Error(StatusOf(e.Error), e.Message);
        }
        catch (OperationCanceledException) when (!http.RequestAborted.IsCancellationRequested)
        {
            return Error(StatusCodes.Status503ServiceUnavailable, "The ensemble did not answer in time. A write may have been done all the same.");
        }
    }

    Task<Answer> GetDataAsync(ZnodeQuery query, Caller caller, string path, CancellationTokenSource limit)
    {
        var since = Wait(query, limit);
        return sessions.UseAsync(caller, async zab =>
        {
            if (since is null)
            {
                var reply = await zab.GetDataAsync(path, cancellation: limit.Token).ConfigureAwait(false);
                return Found(path, reply.Data, reply.Stat);
            }
            var state = await LastAsync(
                zab.WatchDataAsync(path, limit.Token), state => !(state.Stat?.ModifiedZxid <= since), limit.Token).ConfigureAwait(false);
            return state?.Stat is { } stat ? Found(path, state.Data, stat) : throw new NoNodeException(path);
        });
    }

    Task<Answer> GetChildrenAsync(ZnodeQuery query, Caller caller, string path, CancellationTokenSource limit)
    {
        var (after, most, since) = (query.Text("after"), query.Int("limit", 1, 100_000, 1000), Wait(query, limit));
        return sessions.UseAsync(caller, async zab =>
        {
            if (since is not null)
                await LastAsync(
                    zab.WatchChildrenAsync(path, limit.Token), reply => !(reply?.Stat.ChildrenZxid <= since), limit.Token).ConfigureAwait(false);
            // The time for waiting may be over; the answer has its own.
            using var patience = new CancellationTokenSource(_patience);
            var page = await zab.GetChildrenPageAsync(path, after, most, patience.Token).ConfigureAwait(false);
            return new Answer(StatusCodes.Status200OK, writer =>
            {
                writer.WriteString("path", path);
                writer.WritePropertyName("names");
                ZnodeJson.Write(writer, page.Names);
                writer.WriteBoolean("more", page.More);
                ZnodeJson.Add(writer, page.Stat);
            });
        });
    }

    Task<Answer> GetAclAsync(Caller caller, string path, CancellationToken stop) => sessions.UseAsync(caller, async zab =>
    {
        var reply = await zab.GetAclAsync(path, stop).ConfigureAwait(false);
        return new Answer(StatusCodes.Status200OK, writer =>
        {
            writer.WriteString("path", path);
            AclJson.Add(writer, reply.Acl);
            writer.WriteNumber("aclVersion", reply.Stat.AclVersion);
        });
    });

    async Task<Answer> CreateAsync(HttpRequest request, ZnodeQuery query, Caller caller, string path, CancellationToken stop)
    {
        var body = await BodyAsync(request, stop).ConfigureAwait(false);
        var mode = query.Has("sequential") ? CreateMode.PersistentSequential : CreateMode.Persistent;
        return await sessions.UseAsync(caller, async zab =>
        {
            var created = await zab.CreateAsync(path, body.Data, mode, body.Acl, stop).ConfigureAwait(false);
            return Done(StatusCodes.Status201Created, created.Path, created.Stat);
        }).ConfigureAwait(false);
    }

    async Task<Answer> SetAsync(HttpRequest request, ZnodeQuery query, Caller caller, string path, CancellationToken stop)
    {
        var body = await BodyAsync(request, stop).ConfigureAwait(false);
        var version = query.Int("version", 0, int.MaxValue, -1);
        if (body.HasData == (body.Acl is not null))
            throw new FormatException("PUT sets the data or the ACL: one of them, since each has a version of its own.");
        return await sessions.UseAsync(caller, async zab => Done(
            StatusCodes.Status200OK, path,
            body.Acl is { } acl
                ? await zab.SetAclAsync(path, acl, version, stop).ConfigureAwait(false)
                : await zab.SetDataAsync(path, body.Data, version, stop).ConfigureAwait(false))).ConfigureAwait(false);
    }

    Task<Answer> DeleteAsync(ZnodeQuery query, Caller caller, string path, CancellationToken stop)
    {
        var version = query.Int("version", 0, int.MaxValue, -1);
        return sessions.UseAsync(caller, async zab =>
        {
            await zab.DeleteAsync(path, version, stop).ConfigureAwait(false);
            return new Answer(StatusCodes.Status200OK, writer => writer.WriteString("path", path));
        });
    }

    /// <summary>The zxid after which a change is waited for; null if none is. The request may take so much longer.</summary>
    static long? Wait(ZnodeQuery query, CancellationTokenSource limit)
    {
        var seconds = query.Int("wait", 1, LongestWait, UsualWait);
        if (query.Zxid("since") is not { } since)
            return query.Has("wait") ? throw new FormatException("\"wait\" needs \"since\": the zxid after which a change is waited for.") : null;
        limit.CancelAfter(TimeSpan.FromSeconds(seconds));
        return since;
    }

    /// <summary>The first state that is wanted, or the last one when the time is over. What is not there is not waited for.</summary>
    static async Task<T?> LastAsync<T>(IAsyncEnumerable<T> states, Func<T, bool> isWanted, CancellationToken over)
    {
        T? last = default;
        var isKnown = false;
        try
        {
            await foreach (var state in states.ConfigureAwait(false))
            {
                (last, isKnown) = (state, true);
                if (isWanted(state)) break;
            }
        }
        catch (OperationCanceledException) when (isKnown && over.IsCancellationRequested)
        {
            // Nothing has changed; that is an answer, too.
        }
        return last;
    }

    static Task<ZnodeBody> BodyAsync(HttpRequest request, CancellationToken stop) =>
        // A form of another site cannot say this of what it sends.
        request.HasJsonContentType()
            ? ZnodeBody.ReadAsync(request.Body, stop)
            : throw new FormatException("The body must be JSON, with the header Content-Type: application/json.");

    static Answer Found(string path, byte[]? data, Stat stat) => new(StatusCodes.Status200OK, writer =>
    {
        writer.WriteString("path", path);
        ZnodeJson.Add(writer, data);
        ZnodeJson.Add(writer, stat);
    });

    static Answer Done(int status, string path, Stat stat) => new(status, writer =>
    {
        writer.WriteString("path", path);
        ZnodeJson.Add(writer, stat);
    });

    static Answer Error(int status, string sentence) => new(status, writer => writer.WriteString("error", sentence));

    static int StatusOf(ZabError error) => error switch
    {
        ZabError.NoNode => StatusCodes.Status404NotFound,
        ZabError.NoAuth => StatusCodes.Status403Forbidden,
        ZabError.AuthFailed or ZabError.SessionClosedRequireAuth => StatusCodes.Status401Unauthorized,
        ZabError.NodeExists or ZabError.NotEmpty or ZabError.NoChildrenForEphemerals => StatusCodes.Status409Conflict,
        ZabError.BadVersion => StatusCodes.Status412PreconditionFailed,
        ZabError.BadArguments or ZabError.InvalidAcl => StatusCodes.Status400BadRequest,
        ZabError.MarshallingError => StatusCodes.Status413PayloadTooLarge,
        // SystemError means that the tree has reached its memory limit.
        ZabError.QuotaExceeded or ZabError.SystemError => StatusCodes.Status507InsufficientStorage,
        ZabError.ThrottledOp => StatusCodes.Status429TooManyRequests,
        _ => StatusCodes.Status503ServiceUnavailable,
    };
}
