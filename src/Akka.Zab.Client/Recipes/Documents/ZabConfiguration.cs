using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// Shared settings: a JSON document in a znode, of which each client keeps an up-to-date copy. An invalid
/// document leaves the copy unchanged. So does a failure to read it, which is logged and retried.
/// </summary>
/// <remarks>Names of properties are read in any case, as <c>IConfiguration</c> does. Of two, the last counts.</remarks>
/// <typeparam name="T">
/// The document's type. Prefer an immutable record, because all readers share the instance.
/// </typeparam>
public sealed class ZabConfiguration<T> : IAsyncDisposable where T : class
{
    private readonly SessionSource _source;
    private readonly string _path;
    private readonly JsonTypeInfo<T> _json;
    private readonly WatchedState<T?> _settings = new(null);
    private volatile JsonException? _invalid;

    private ZabConfiguration(SessionSource source, string path, JsonTypeInfo<T> json)
    {
        _source = source;
        _path = Paths.Check(path);
        _json = json;
    }

    /// <summary>The latest valid settings; null if the znode does not exist or is empty.</summary>
    public T? Current => _settings.Current;

    /// <summary>
    /// The parse error of the current document, or null if it is valid. <see cref="Current"/> keeps its last valid
    /// value.
    /// </summary>
    /// <remarks>
    /// If a constructor, setter or converter refuses a value, its exception is the inner one. During the first load,
    /// <c>StartAsync</c> throws that exception instead.
    /// </remarks>
    public JsonException? Invalid => _invalid;

    /// <summary>Reads the settings and starts watching them.</summary>
    /// <param name="zab">The client.</param>
    /// <param name="path">The znode with the document; it need not exist.</param>
    /// <param name="json">
    /// The type information from your <c>JsonSerializerContext</c>, such as <c>Settings.Default.Limits</c>.
    /// </param>
    /// <param name="cancellation">Cancels the operation.</param>
    /// <exception cref="ArgumentException">The path is not absolute, or is the root.</exception>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to read the znode.</exception>
    public static async Task<ZabConfiguration<T>> StartAsync(
        ZabClient zab, string path, JsonTypeInfo<T> json, CancellationToken cancellation = default) =>
        await LoadAsync(new SessionSource(zab), path, json, cancellation).ConfigureAwait(false);

    /// <summary>
    /// Reads the settings and watches them across sessions. They keep their value through an outage or expiry, and a
    /// change made meanwhile is reported in the next session.
    /// </summary>
    /// <param name="clients">
    /// Returns a client with a live session: a <see cref="ZabSessions"/>, or in a .NET host <c>IZabClientProvider.GetAsync</c>.
    /// </param>
    /// <param name="path">The znode with the document; it need not exist.</param>
    /// <param name="json">The type information from your <c>JsonSerializerContext</c>.</param>
    /// <param name="cancellationToken">Cancels the first load.</param>
    /// <exception cref="ArgumentException">The path is not absolute, or is the root.</exception>
    /// <exception cref="OperationTimeoutException">No session could be opened for the first load.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow the client to read the znode.</exception>
    /// <exception cref="ObjectDisposedException">The sessions have been disposed.</exception>
    [OverloadResolutionPriority(-1)]
    public static Task<ZabConfiguration<T>> StartAsync(
        Func<CancellationToken, ValueTask<ZabClient>> clients, string path, JsonTypeInfo<T> json,
        CancellationToken cancellationToken = default) =>
        LoadAsync(new SessionSource(clients), path, json, cancellationToken);

    private static async Task<ZabConfiguration<T>> LoadAsync(
        SessionSource source, string path, JsonTypeInfo<T> json, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(json);
        var configuration = new ZabConfiguration<T>(source, path, json);
        await configuration._settings.LoadAsync(source, path, configuration.FollowAsync, cancellation)
            .ConfigureAwait(false);
        return configuration;
    }

    /// <summary>
    /// Yields the current settings, then every change. A slow reader gets only the latest. Ends when this object is
    /// disposed.
    /// </summary>
    /// <param name="cancellation">Ends the operation.</param>
    /// <exception cref="SessionExpiredException">This object was started with one client, whose session has ended.</exception>
    /// <exception cref="ObjectDisposedException">This object was started with sessions, which have been disposed.</exception>
    public IAsyncEnumerable<T?> ReadAsync(CancellationToken cancellation = default) => _settings.ReadAsync(cancellation);

    /// <summary>Updates the settings atomically, retrying on conflicts. Creates the znode if necessary.</summary>
    /// <param name="change">
    /// Computes the new settings from the current ones (null if there are none). It may be called several times, so it
    /// must have no side effects.
    /// </param>
    /// <param name="cancellation">Cancels the wait; the change may still be applied.</param>
    /// <returns>The settings that were written. <see cref="Current"/> is updated asynchronously.</returns>
    /// <remarks>
    /// <para>
    /// Fields that <typeparamref name="T"/> lacks are kept at every depth, unless their object is removed, gets another
    /// derived type, or has a converter or extension data. In a list, they follow their element to its new index. A
    /// changed element is recognised by its key, which must be unique in the list: its property <c>Id</c>, <c>Key</c>
    /// or <c>Name</c>. To delete such a field, write the znode.
    /// </para>
    /// <para>One session's updates take turns, as in <see cref="ZabValue.UpdateAsync"/>.</para>
    /// </remarks>
    /// <exception cref="JsonException">The stored document is invalid.</exception>
    /// <exception cref="InvalidOperationException">
    /// It is unclear which element of a list such fields belong to: a changed element has no key or another one, or one
    /// update both removes it and adds another. Nothing was written.
    /// </exception>
    /// <exception cref="ConnectionLossException">
    /// The connection was lost and others have since changed the settings, so the outcome is unknown. Read them to
    /// decide whether to retry.
    /// </exception>
    /// <exception cref="SessionExpiredException">
    /// The session has ended. If the request was in flight, the change may have been applied.
    /// </exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to read or write the settings.</exception>
    /// <exception cref="OperationTimeoutException">No new session could be opened; the settings are unchanged.</exception>
    public async Task<T> UpdateAsync(Func<T?, T> change, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(change);
        T? changed = null;
        await new ZabValue(_source, _path).UpdateAsync(
            data =>
            {
                changed = change(Read(data));
                return UnknownFields.Keep(Respell(data), JsonSerializer.SerializeToUtf8Bytes(changed, _json), _json);
            },
            cancellation).ConfigureAwait(false);
        return changed!;
    }

    /// <summary>Stops watching the settings.</summary>
    /// <remarks>Throws nothing.</remarks>
    public ValueTask DisposeAsync() => _settings.StopAsync();

    private async Task FollowAsync(CancellationToken stop)
    {
        var states = _source.WatchDataAsync(_path, stop, FollowPolicy.CopyOf(_source, _path));
        await foreach (var state in states.ConfigureAwait(false))
        {
            Take(state.Data);
            _settings.MarkLoaded();
        }
    }

    private void Take(byte[]? data)
    {
        T? settings;
        try
        {
            settings = Read(data);
        }
        catch (Exception e) when (e is JsonException || _settings.IsLoaded)
        {
            _invalid = e as JsonException ?? new JsonException(e.Message, e);
            _source.Warn($"The document at {_path} is invalid, and is ignored: {ZnodeText.Fault(e)}");
            return;
        }
        _invalid = null;
        _settings.Publish(settings);
    }

    private T? Read(byte[]? data) =>
        Respell(data) is { Length: > 0 } json ? JsonSerializer.Deserialize(json, _json) : null;

    private byte[] Respell(byte[]? data) => PropertyNames.Respell(ZnodeText.Json(data).ToArray(), _json);
}
