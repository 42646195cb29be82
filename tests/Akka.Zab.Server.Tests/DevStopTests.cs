using System.Diagnostics;
using System.Globalization;

namespace Akka.Zab.Server.Tests;

[Trait("Tier", "System")]
public sealed class DevStopTests
{
    [ToolFact("/proc/self/stat")]
    public async Task A_hung_server_is_killed_only_after_the_time_that_a_stop_may_take()
    {
        using var files = new FolderOfFiles();
        await using var dev = ZabProcess.Start(
            "dev", "--servers", "1", "--data", files.Folder, "--client-port", $"{FreePorts.InARow(1)}",
            "--akka-port", $"{FreePorts.InARow(1)}", "--http-port", "0");
        await dev.LineAsync("data in");
        var pid = File.ReadAllText(Path.Combine(files.Folder, "1", "pid"));
        using var server = Process.GetProcessById(int.Parse(pid, CultureInfo.InvariantCulture));
        try
        {
            ZabProcess.Signal(server.Id, "STOP");
            var stopping = Stopwatch.StartNew();
            dev.Terminate();

            Assert.Equal(0, await dev.ExitAsync());
            // A busy machine can only lengthen this time.
            Assert.True(stopping.Elapsed > StopSignal.ShutdownTimeout - StopSignal.OutputTimeout, dev.Output);
            Assert.True(server.HasExited, dev.Output);
        }
        finally
        {
            server.Kill();
        }
    }
}
