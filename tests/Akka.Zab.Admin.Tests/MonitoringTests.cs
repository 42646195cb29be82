using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Akka.Zab.Admin.Tests;

/// <summary>The alert rules and the dashboard in <c>hocon/</c>, and the metrics that they need.</summary>
[Trait("Tier", "System")]
public sealed class MonitoringTests : IDisposable
{
    private static readonly string _rules = Path.Combine(Repository.Hocon, "alerts.yml");

    /// <summary>The series of a healthy leader, in promtool's notation START+STEP.</summary>
    private static readonly Dictionary<string, string> _healthy = Series("""
        up=1 zab_build_info=1 zab_leading=1 zab_serving=1 zab_epoch=4 quorum_size=3 synced_followers=2 digest_mismatches_count=1
        zab_tree_bytes=79 zab_tree_limit_bytes=100 zab_tree_refused_writes_total=1 zab_sequence_near_overflow=0
        fsync_threshold_exceed_count=1 zab_disk_free_bytes=16 zab_disk_size_bytes=100 zab_certificate_expiry_timestamp_seconds=1900000
        zab_ca_expiry_timestamp_seconds=5300000 zab_backup_age_seconds=22000 zab_backup_failures_total=1 zab_history_failures_total=1
        open_file_descriptor_count=79 max_file_descriptor_count=100 zab_watches_refused_total=1
        zab_journal_stalled_seconds=0 zab_migration_source_active=0
        """);

    /// <summary>Changes to those series, and all alerts that fire after them. Semicolons separate samples.</summary>
    private static readonly (string Change, string[] Alerts)[] _faults =
    [
        ("", []),
        ("zab_leading=0", ["NoLeader"]),
        ("up=0", ["ServerDown"]),
        ("up=_ zab_build_info=1;stale;_", ["AllServersGone"]),
        ("zab_serving=0", ["NotServing"]),
        ("zab_serving=_", ["NotServing"]),
        ("zab_journal_stalled_seconds=2+120", ["JournalStalled"]),
        ("synced_followers=1", ["VoterMissing"]),
        ("zab_epoch=4+1", ["FrequentElections"]),
        ("digest_mismatches_count=0+1", ["ReplicasDiverged"]),
        ("digest_mismatches_count=_ digest_mismatches_count_total=0+1", ["ReplicasDiverged"]),
        ("zab_tree_bytes=81", ["TreeNearLimit"]),
        ("zab_tree_refused_writes_total=0+1", ["WritesRefused"]),
        ("zab_watches_refused_total=0+1", ["WatchesRefused"]),
        ("zab_sequence_near_overflow=1", ["SequenceNearOverflow"]),
        ("fsync_threshold_exceed_count=0+1", ["SlowDisk"]),
        ("fsync_threshold_exceed_count=_ fsync_threshold_exceed_count_total=0+1", ["SlowDisk"]),
        ("zab_disk_free_bytes=14", ["DiskLow"]),
        ("zab_disk_free_bytes=4", ["DiskLow", "DiskAlmostFull"]),
        ("zab_migration_source_active=1", ["FormerZooKeeperActive"]),
        ("zab_certificate_expiry_timestamp_seconds=1800000", ["CertificateExpiresSoon"]),
        ("zab_certificate_expiry_timestamp_seconds=0", ["CertificateExpiresSoon", "CertificateExpiring"]),
        ("zab_ca_expiry_timestamp_seconds=5100000", ["CaExpiresSoon"]),
        ("zab_backup_age_seconds=33000", ["BackupOld"]),
        ("zab_backup_failures_total=0+1", ["BackupFailing"]),
        ("zab_history_failures_total=0+1", ["HistoryFailing"]),
        ("open_file_descriptor_count=81", ["OpenFilesNearLimit"]),
        ("zab_build_info,version='2'=1", ["MixedVersions"]),
    ];

    private readonly FolderOfFiles _files = new();
    private readonly Authority _authority = new();

    private static IEnumerable<string> DashboardQueries =>
        from panel in JsonNode.Parse(File.ReadAllText(Path.Combine(Repository.Hocon, "grafana-dashboard.json")))!["panels"]!.AsArray()
        from target in panel["targets"]?.AsArray() ?? []
        select $"{target["expr"]}".Replace("$__rate_interval", "5m", StringComparison.Ordinal);

    public void Dispose()
    {
        _files.Dispose();
        _authority.Dispose();
    }

    [Fact]
    public async Task Every_metric_has_help_and_the_rules_and_the_dashboard_name_only_real_ones()
    {
        await using var server = await StartAsync();
        var instruments = new ConcurrentBag<Instrument>();
        using (var listener = new MeterListener { InstrumentPublished = (instrument, _) => instruments.Add(instrument) }) listener.Start();
        var scraped = Matches(await server.Http.GetStringAsync("/metrics"), @"(?m)^\w+");
        var named = DashboardQueries.Concat(RuleFields("expr"))
            .SelectMany(query => Matches(Regex.Replace(query, @"\{.*?\}", ""), @"\b([a-z]\w*_\w+|\w+latency)\b(?!\()"));

        Assert.Empty(
            from one in instruments
            where one.Meter.Name == ZabMetrics.MeterName && string.IsNullOrEmpty(one.Description)
            select one.Name);
        // OpenTelemetry appends _total to every counter, so a query that names one without it needs both forms.
        var renamed = instruments.Where(one => one is Counter<long> or ObservableCounter<long>)
            .Select(one => one.Name).Intersect(named).Select(name => $"{name}_total").ToList();
        Assert.Empty(renamed.Except(named));
        // A standalone server has this instrument, but no learner to report.
        Assert.Equal(["zab_learner_lag"], named.Except(scraped).Except(renamed));
        Assert.Contains(instruments, instrument => instrument.Name == "zab.learner.lag");
    }

    [Fact]
    public async Task Metrics_report_the_version_the_disk_and_a_renewed_certificate()
    {
        await using var server = await StartAsync();
        var expiry = DateTimeOffset.UtcNow.AddDays(200);
        _authority.File(_authority.Sign("CN=renewed", expiry));

        var text = await server.Http.GetStringAsync("/metrics");

        Assert.Equal(expiry.ToUnixTimeSeconds(), Value("zab_certificate_expiry_timestamp_seconds", "client"));
        Assert.Equal(
            new DateTimeOffset(_authority.Certificate.NotAfter).ToUnixTimeSeconds(),
            Value("zab_ca_expiry_timestamp_seconds", "client"));
        Assert.Equal(1, Value("zab_build_info", ProgramVersion.Own));
        Assert.Equal(new DriveInfo(_files.Folder).TotalSize, Value("zab_disk_size_bytes", "data"));
        Assert.InRange(Value("zab_disk_free_bytes", "data"), 1, Value("zab_disk_size_bytes", "data"));

        double Value(string name, string label) =>
            double.Parse(Matches(text, $"(?<={name}{{\\w+=\"{Regex.Escape(label)}\"}} ).*").Single(), CultureInfo.InvariantCulture);
    }

    [ToolFact]
    public async Task Promtool_objects_only_to_names_that_ZooKeeper_and_dotnet_chose()
    {
        var check = Promtool("check", "metrics");
        await using var server = await StartAsync();

        var (_, output) = await check.RunAsync(input: await server.Http.GetStringAsync("/metrics"));

        Assert.NotEmpty(output);
        Assert.All(Matches(output, ".+"), line => Assert.Matches(@"^(?!zab_)\w+ .*(suffix|abbreviated units)$", line));
    }

    [ToolFact]
    public async Task Promtool_accepts_the_rules_and_the_queries_of_the_dashboard()
    {
        var rules = DashboardQueries.Select((expr, index) => new { record = $"panel{index}", expr });

        await PassAsync("check", "rules", _rules, Write(new { groups = new[] { new { name = "dashboard", rules } } }));
    }

    [ToolFact]
    public async Task Each_fault_fires_exactly_its_alerts()
    {
        Assert.Equal(RuleFields("alert"), _faults.SelectMany(fault => fault.Alerts).Distinct().Select(name => $"Zab{name}"));
        var tests = _faults.Select(fault => new
        {
            interval = "2m",
            input_series = Series(fault.Change).UnionBy(_healthy, series => series.Key).Select(series => new
            {
                series = Regex.Replace(series.Key, @"^(\w+)(.*)", "$1{job='orders',instance='a'$2}"),
                values = $"{series.Value.Replace(';', ' ')}x32",
            }),
            promql_expr_test = new[]
            {
                new
                {
                    expr = "count by (alertname) (ALERTS{alertstate='firing'})",
                    eval_time = "62m",
                    exp_samples = fault.Alerts.Select(name => new { labels = $"{{alertname='Zab{name}'}}", value = 1 }),
                },
            },
        });

        await PassAsync("test", "rules", Write(new { rule_files = new[] { _rules }, evaluation_interval = "2m", tests }));
    }

    [ToolFact]
    public async Task A_job_without_servers_alerts_for_a_day()
    {
        const string Gone = "1x5 stale", Running = "1x750";
        (string Job, string Info, string Up)[] targets =
        [
            ("gone", Gone, Gone), ("gone", Gone, Gone),
            ("shrunk", Gone, Gone), ("shrunk", Running, Running),
            ("shared", Gone, Gone), ("shared", "_", Running),
            ("down", Gone, "1x5 0x750"),
            ("unrelated", "_", Gone),
            // Metrics that are pushed by OTLP have neither "up" nor staleness markers.
            ("pushed", "1x5", "_"), ("pushing", Running, "_"),
        ];
        string[] gone = ["gone", "shared", "pushed"];
        (string Time, string[] Jobs)[] expected = [("10m", []), ("20m", gone), ("24h", gone), ("24h20m", [])];
        var test = new
        {
            interval = "2m",
            input_series = targets.SelectMany((target, index) => new[]
            {
                new { series = $"zab_build_info{{job='{target.Job}',instance='{index}'}}", values = target.Info },
                new { series = $"up{{job='{target.Job}',instance='{index}'}}", values = target.Up },
            }),
            promql_expr_test = expected.Select(at => new
            {
                expr = "count by (job) (ALERTS{alertname='ZabAllServersGone',alertstate='firing',severity='critical'})",
                eval_time = at.Time,
                exp_samples = at.Jobs.Select(job => new { labels = $"{{job='{job}'}}", value = 1 }),
            }),
        };

        var file = Write(new { rule_files = new[] { _rules }, evaluation_interval = "2m", tests = new[] { test } });
        await PassAsync("test", "rules", file);
    }

    private Task<AdminServer> StartAsync() => AdminServer.StartAsync($$"""
        akka.zab.backup.folder = "{{_files.Folder}}"
        akka.zab.client-port.tls {
          enabled = on, host = "127.0.0.1", port = 0, authorities = "{{_authority.PemFile()}}"
          certificate { path = "{{_authority.File(_authority.Sign("CN=server"))}}", password = "{{Authority.Password}}" }
        }
        """);

    // JSON is valid YAML.
    private string Write(object content) => _files.Write("input.yml", JsonSerializer.Serialize(content));

    private static Dictionary<string, string> Series(string text) =>
        Regex.Matches(text, @"(\S+)=(\S+)").ToDictionary(match => match.Groups[1].Value, match => match.Groups[2].Value);

    private static IEnumerable<string> RuleFields(string name) =>
        Matches(File.ReadAllText(_rules), $"(?<= {name}: ).*");

    private static IEnumerable<string> Matches(string text, string pattern) =>
        Regex.Matches(text, pattern).Select(match => match.Value);

    private static Command Promtool(params string[] arguments) => new([SearchPath.Require("promtool"), .. arguments]);

    private static async Task PassAsync(params string[] arguments)
    {
        var (exitCode, output) = await Promtool(arguments).RunAsync();
        Assert.True(exitCode == 0, output);
    }
}
