using System.Globalization;

namespace Akka.Zab.Compatibility.Tests.Dependents;

/// <summary>A ClickHouse server on loopback with one replica of a table of numbers.</summary>
internal sealed class ClickHouseReplica : IDisposable
{
    /// <summary>The environment variable that names the <c>clickhouse-server</c> program.</summary>
    public const string Variable = "ZAB_CLICKHOUSE";

    private readonly string _name;
    private readonly DependentProcess _process;

    /// <summary>Starts the server without waiting for it.</summary>
    /// <param name="name">The name of the replica.</param>
    /// <param name="clientPorts">The servers that it may connect to.</param>
    public ClickHouseReplica(string name, params IEnumerable<int> clientPorts)
    {
        _name = name;
        _process = new DependentProcess($"Replica {name}");
        var config = Path.Combine(_process.Folder, "config.xml");
        File.WriteAllText(config, $"""
            <yandex>
              <logger><level>warning</level><console>1</console></logger>
              <listen_host>127.0.0.1</listen_host>
              <http_port>{_process.HttpPort}</http_port>
              <tcp_port>{FreePorts.One()}</tcp_port>
              <interserver_http_host>127.0.0.1</interserver_http_host>
              <interserver_http_port>{FreePorts.One()}</interserver_http_port>
              <path>{_process.Folder}/data/</path>
              <mark_cache_size>67108864</mark_cache_size>
              <zookeeper>{string.Concat(clientPorts.Select(port => $"<node><host>127.0.0.1</host><port>{port}</port></node>"))}</zookeeper>
              <users_config>config.xml</users_config>
              <profiles><default/></profiles>
              <quotas><default/></quotas>
              <users>
                <default><password/><networks><ip>127.0.0.1</ip></networks><profile>default</profile><quota>default</quota></default>
              </users>
            </yandex>
            """);
        _process.Start(new Command(Environment.GetEnvironmentVariable(Variable)!, $"--config-file={config}"));
    }

    /// <summary>Waits for the server, creates the table, and waits until the replica is active.</summary>
    public async Task CreateTableAsync()
    {
        await _process.WaitUntilAsync("start", async () => (await _process.RequestAsync("/ping")).Succeeded);
        await QueryAsync($"CREATE TABLE numbers (n UInt32) ENGINE = ReplicatedMergeTree('/numbers', '{_name}') ORDER BY n");
        await _process.WaitUntilAsync("become active", async () => await SessionAsync() != "");
    }

    /// <summary>Inserts a row. Returns null if it was acknowledged, or else the error.</summary>
    public async Task<string?> TryInsertAsync(int number) =>
        await _process.RequestAsync("/", $"INSERT INTO numbers VALUES ({number})") is (false, var error) ? error : null;

    /// <summary>Inserts a row, retrying until it is acknowledged. ClickHouse discards repeated blocks.</summary>
    public Task InsertAsync(int number) =>
        _process.WaitUntilAsync($"accept row {number}", async () => await TryInsertAsync(number) is null);

    /// <summary>The rows of this replica, sorted.</summary>
    public async Task<int[]> RowsAsync() =>
    [
        .. (await QueryAsync("SELECT n FROM numbers ORDER BY n"))
            .Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(row => int.Parse(row, CultureInfo.InvariantCulture)),
    ];

    /// <summary>Waits until this replica has all of these rows.</summary>
    public Task WaitForRowsAsync(IReadOnlyCollection<int> rows) =>
        _process.WaitUntilAsync($"have all {rows.Count} acknowledged rows", async () => !rows.Except(await RowsAsync()).Any());

    /// <summary>The session that marks this replica as active; empty if there is none.</summary>
    public Task<string> SessionAsync() =>
        QueryAsync($"SELECT ephemeralOwner FROM system.zookeeper WHERE path = '/numbers/replicas/{_name}' AND name = 'is_active'");

    public void Dispose() => _process.Dispose();

    private async Task<string> QueryAsync(string query)
    {
        var (succeeded, text) = await _process.RequestAsync("/", query);
        Assert.True(succeeded, $"Replica {_name} failed to run {query}: {text}");
        return text;
    }
}
