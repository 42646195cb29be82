using System.Text.Json.Nodes;

namespace Akka.Zab.Compatibility.Tests.Dependents;

/// <summary>A master or worker of a standalone Spark cluster, on loopback.</summary>
internal sealed class SparkNode : IDisposable
{
    /// <summary>The environment variable that names Spark's folder, which contains <c>jars</c>.</summary>
    public const string Variable = "ZAB_SPARK_HOME";

    private readonly int _port = FreePorts.One();

    private SparkNode(string name, string mainClass, string[] options, string[] arguments)
    {
        var home = Path.GetFullPath(Environment.GetEnvironmentVariable(Variable)!);
        var jars = Path.Combine(home, "jars");
        Assert.True(Directory.Exists(jars), $"{Variable} must name Spark's folder, but {jars} does not exist.");
        Process = new DependentProcess(name);
        var command = new Command(
        [
            "java", "-Xmx512m", "-cp", Path.Combine(jars, "*"), $"-Djava.io.tmpdir={Process.Folder}",
            "-Dspark.port.maxRetries=0", .. options,
            mainClass, "--host", "127.0.0.1", "--port", $"{_port}", "--webui-port", $"{Process.HttpPort}", .. arguments,
        ]);
        Process.Start(command.With("SPARK_HOME", home).With("SPARK_LOCAL_IP", "127.0.0.1"));
    }

    public DependentProcess Process { get; }

    /// <summary>Starts a master that keeps its state under <c>/spark</c> and connects only to the server with this client port.</summary>
    public static SparkNode StartMaster(string name, int clientPort) => new(
        name,
        "org.apache.spark.deploy.master.Master",
        [
            "-Dspark.deploy.recoveryMode=ZOOKEEPER", $"-Dspark.deploy.zookeeper.url=127.0.0.1:{clientPort}",
            "-Dspark.master.rest.enabled=false",
        ],
        []);

    /// <summary>Starts a worker that registers with the active master.</summary>
    public static SparkNode StartWorker(params SparkNode[] masters) => new(
        "The worker",
        "org.apache.spark.deploy.worker.Worker",
        [],
        [
            "--cores", "1", "--memory", "1g", "--work-dir", "work",
            $"spark://{string.Join(',', masters.Select(master => $"127.0.0.1:{master._port}"))}",
        ]);

    /// <summary>Waits until a master reports this status, <c>ALIVE</c> or <c>STANDBY</c>, and this number of live workers.</summary>
    public Task WaitForAsync(string status, int workers) => Process.WaitUntilAsync($"be {status} with {workers} workers", async () =>
        await Process.RequestAsync("/json/") is (true, ['{', ..] text)
        && JsonNode.Parse(text) is { } state
        && (string?)state["status"] == status
        && (int?)state["aliveworkers"] == workers);

    public void Dispose() => Process.Dispose();
}
