using System.Text.RegularExpressions;
using Akka.Configuration;
using Akka.Zab.Server.Cli.Init;

namespace Akka.Zab.Repo.Tests.Containers.Chart;

/// <summary>What Helm makes of the chart without a cluster.</summary>
[Trait("Tier", "System")]
public sealed class ChartTemplateTests
{
    private static readonly string Chart = Path.Combine(Repository.Hocon, "chart");

    [ToolFact]
    public async Task Each_mode_passes_the_linter_and_renders_the_same_twice_or_is_refused()
    {
        foreach (var secrets in (string[])["helm", "cert-manager", "existing"])
        {
            foreach (var more in (string[])["", ",replicas=5,stopped=true,plaintext=true,monitor.enabled=true"])
            {
                var values = $"secrets={secrets}{more}";
                await Helm(values, "lint", "--strict").OutputAsync();
                var rendered = await Helm(values, "template").RunAsync();

                Assert.Equal(rendered, await Helm(values, "template").RunAsync());
                Assert.Contains(secrets == "helm" ? "would replace all keys" : "kind: StatefulSet", rendered.Output);
                Assert.DoesNotContain("kind: Secret", rendered.Output);
            }
        }
    }

    [ToolFact]
    public async Task Wrong_values_are_refused_by_name()
    {
        string[] wrong =
        [
            "image=", "replicas=null", "replicas=1", "replicas=4", "storage.clas=fast", "storage.data=10", "folder=a",
            "monitor.enable=true", "clients={admin}", "clients={a,a}", "clients={A}", "clients={a.b}", "clients={1}",
            "secrets=null", "seedNodesFor=a b", "stopped=no", "resources.limit.memory=1Gi", "pod.volumes={a}",
            "labels.app=shop", "labels.team=1", "volumes[0].name=data", "volumeMounts[0].name=a",
            "volumeMounts[0].name=a,volumeMounts[0].mountPath=/data/",
        ];
        foreach (var value in wrong)
        {
            var (exitCode, output) = await Helm(value, "template").RunAsync();

            Assert.True(exitCode != 0 && output.Contains(value.Split('=', '.', '[')[0]), $"{value}: {output}");
        }
    }

    [ToolFact]
    public async Task The_effective_settings_are_those_of_zab_init()
    {
        var objects = await RenderAsync("replicas=3");
        var pod = objects["StatefulSet/zab"]["spec"]["template"];
        var chart = Regex.Replace(
            pod["metadata"]["annotations"]["zab.conf"].Text, "^include .*",
            _ => objects["ConfigMap/zab"]["data"]["members.conf"].Text);
        chart = Regex.Replace(chart.Replace("\"${NAMESPACE}\"", "shop"), @"\$\{\??(\w+)\}", "$1");
        var plan = SetupPlan.Of(
            "zab", Path.GetTempPath(), [.. Enumerable.Range(0, 3).Select(static pod => $"zab-{pod}.zab.shop.svc")],
            new SetupPorts(Http: 8080), new SetupFolders("/etc/zab-tls", "/data", "/backups"), []);
        var init = new ProductionSettings("auto", "ZAB_SECRETNAMESPACE", "ZAB_ADMIN_DIGEST", "")
            .For(plan, plan.Servers[0]).Replace("/server.pem", "").Replace("ca.pem", "ca.crt");

        // The chart's secret is in a variable, and Prometheus has a certificate instead of a password.
        Assert.Equal(
            Effective($"{init.Replace("digest:prometheus", "x509:CN=prometheus")}\nakka.zab.require-secret = on"),
            Effective(chart));
        Assert.Equal("2Gi", pod["spec"]["containers"].Items.Single()["resources"]["limits"]["memory"].Text);
    }

    [ToolFact]
    public async Task Releases_share_no_name_and_so_no_claim()
    {
        List<string> names = [];
        foreach (var release in (string[])["a", "a-zab", "zab", "zab-zab", "a-client"])
            names.AddRange((await RenderAsync("secrets=cert-manager", release)).Keys);

        Assert.Distinct(names);
    }

    [ToolFact]
    public async Task A_client_of_cert_manager_cannot_pass_for_a_server()
    {
        var objects = await RenderAsync("secrets=cert-manager,clients={zab-client,no}");

        var client = objects["Certificate/zab-client-zab-client"]["spec"];
        Assert.EndsWith(".invalid", Assert.Single(client["dnsNames"].Texts));
        Assert.DoesNotContain("server auth", client["usages"].Texts);
        Assert.Equal("no", objects["Certificate/zab-client-no"]["spec"]["commonName"].Text);
    }

    [ToolFact]
    public async Task Labels_reach_every_object_but_no_selector_or_claim_template()
    {
        var objects = await RenderAsync("secrets=cert-manager,monitor.enabled=true,labels.team=shop");

        var servers = objects["StatefulSet/zab"]["spec"];
        Assert.All(
            objects.Values.Append(servers["template"]),
            static item => Assert.Equal("shop", item["metadata"]["labels"]["team"].Text));
        Assert.Equal(["app"], servers["selector"]["matchLabels"].Keys);
        Assert.All(servers["volumeClaimTemplates"].Items, static one => Assert.Equal(["name"], one["metadata"].Keys));
        // The monitor selects services by "app".
        Assert.Equal(["team"], objects["Service/zab-client"]["metadata"]["labels"].Keys);
    }

    [ToolFact]
    public async Task A_users_volume_is_mounted()
    {
        var objects = await RenderAsync("volumes[0].name=crl,volumeMounts[0].name=crl,volumeMounts[0].mountPath=/crl");

        var pod = objects["StatefulSet/zab"]["spec"]["template"]["spec"];
        Assert.Contains(pod["volumes"].Items, static one => one["name"].Text == "crl");
        Assert.Equal("/crl", pod["containers"].Items.Single()["volumeMounts"].Items.Last()["mountPath"].Text);
    }

    [ToolFact]
    public async Task The_headless_service_lists_the_client_ports() => Assert.Equal(
        ["2281", "2181", "4051", "8080"],
        (await RenderAsync("plaintext=true"))["Service/zab"]["spec"]["ports"].Items.Select(one => one["port"].Text));

    [Fact]
    public void The_chart_has_the_programs_version()
    {
        var chart = YamlValue.Read("chart/Chart.yaml").Single();

        Assert.Equal((ProgramVersion.Own, ProgramVersion.Own), (chart["version"].Text, chart["appVersion"].Text));
    }

    private static Command Helm(string values, params string[] words) =>
        new Command(
            [SearchPath.Require("helm"), .. words, Chart, "--set", "image=zab,secrets=existing", "--set", values])
            .With("KUBECONFIG", "/dev/null");

    private static async Task<Dictionary<string, YamlValue>> RenderAsync(string values, string release = "zab") =>
        YamlValue.Parse(await Helm(values, "template", release).OutputAsync())
            .ToDictionary(static item => $"{item["kind"].Text}/{item.Name}");

    /// <summary>Returns the settings that differ from the defaults.</summary>
    private static string[] Effective(string text) =>
        [.. Lines(ConfigurationFactory.ParseString(text)).Except(Lines(ZabSettings.Reference)).Order()];

    private static IEnumerable<string> Lines(Config config) =>
        SettingsComparison.Values(config.GetValue("akka"), "akka").Select(static one => $"{one.Key} = {one.Value}");
}
