using Akka.Zab.Client;

namespace Akka.Zab.Extensions;

/// <summary>How configuration values are stored in znodes.</summary>
public enum ZabConfigurationFormat
{
    /// <summary>
    /// One znode per value. The path below the root is the key, with slashes as colons, and the data is the value in
    /// UTF-8. Znodes with children and no data are sections. An unreadable znode fails the start, unless the
    /// configuration is optional. Otherwise it is logged, and keeps its last value if it has one.
    /// </summary>
    Subtree,

    /// <summary>One znode whose data is a JSON object, as in <c>appsettings.json</c>.</summary>
    Json,
}

/// <summary>Options of the configuration source that <c>AddZab</c> adds.</summary>
public sealed class ZabConfigurationOptions
{
    private TimeSpan? _loadTimeout;

    /// <summary>
    /// A ZooKeeper connect string, such as <c>host1:2181,host2:2181/app</c>. Required, unless <see cref="Connect"/> is
    /// set.
    /// </summary>
    public string? ConnectionString { get; set; }

    /// <summary>The client options for ZooKeeper's protocol; null for the defaults.</summary>
    public ZabClientOptions? ClientOptions { get; set; }

    /// <summary>
    /// Opens a dedicated client instead of using <see cref="ConnectionString"/>. Called again when its session ends.
    /// </summary>
    public Func<CancellationToken, Task<ZabClient>>? Connect { get; set; }

    /// <summary>The root of the subtree, or the znode with the document. Required.</summary>
    public string Path { get; set; } = "";

    /// <summary>How the values are stored. Default <see cref="ZabConfigurationFormat.Subtree"/>.</summary>
    public ZabConfigurationFormat Format { get; set; }

    /// <summary>
    /// Whether the application starts even if the root is missing, a znode is unreadable, or no server responds (see
    /// <see cref="LoadTimeout"/>). Default false: startup fails with an error that names the cause.
    /// </summary>
    public bool Optional { get; set; }

    /// <summary>
    /// Whether to reload when the znodes change, including when they become available after startup. Default true.
    /// </summary>
    public bool ReloadOnChange { get; set; } = true;

    /// <summary>
    /// The timeout for the initial load. Default 15 s. Unless it is set, an <see cref="Optional"/> configuration does
    /// not wait out an outage: the application starts as soon as every server has failed, or after 3 s without a
    /// connection.
    /// </summary>
    public TimeSpan LoadTimeout
    {
        get => _loadTimeout ?? TimeSpan.FromSeconds(15);
        set => _loadTimeout = value;
    }

    /// <summary>
    /// Called, on any thread, when a reload fails, such as after a lost session or an invalid document. The last values
    /// stay in effect. An exception from the callback is logged. Default null: each kind of failure is logged once, to
    /// standard error until a host with <c>AddZabClient</c> has started.
    /// </summary>
    public Action<Exception>? OnError { get; set; }

    /// <summary>True if loading waits for servers that cannot be reached.</summary>
    internal bool WaitsForServers => !Optional || _loadTimeout is not null;
}
