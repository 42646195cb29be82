using System.Diagnostics;
using System.Globalization;
using Akka.Zab.Nemesis;
using Akka.Zab.Simulation.Checking;

if (args is [FullDiskStart.Mode, var disk])
{
    await FullDiskStart.RunAsync(disk);
    return 0;
}

// Arguments: MODE SEED SECONDS FOLDER. Runs inside the namespaces that NemesisTests creates.
var mode = Enum.Parse<FaultMode>(args[0]);
var seed = int.Parse(args[1], CultureInfo.InvariantCulture);
var whole = TimeSpan.FromSeconds(int.Parse(args[2], CultureInfo.InvariantCulture));
var began = Stopwatch.GetTimestamp();
ServerNetwork.ExitWhenInputEnds();

// A round also needs time for its start, the recovery period and the checks. Lasting faults get the larger share of a
// short run, because each must outlast a session timeout.
var longestFaultTime = TimeSpan.FromSeconds(45);
var share = whole * (mode == FaultMode.Lasting ? 0.8 : 0.4);
var faultTime = share < longestFaultTime ? share : longestFaultTime;
var tally = new Tally();
var network = new ServerNetwork([1, 2, 3]);
IReadOnlyList<Violation> violations = [];
do
{
    var folder = Path.Combine(args[3], $"{seed}");
    Directory.CreateDirectory(folder);
    // The database runs as another user.
    new Command("chmod", "755", args[3]).Run();
    new Command("chmod", "777", folder).Run();
    Environment.SetEnvironmentVariable("TMPDIR", folder);
    violations = await new Round(mode, seed, faultTime, folder).RunAsync(network, tally);
    Console.WriteLine($"seed {seed}: {(violations.Count == 0 ? "ok" : "FAILED")}");
    foreach (var violation in violations.Take(10)) Console.WriteLine(violation);
    if (violations.Count == 0) Directory.Delete(folder, recursive: true);
    seed++;
}
// A short run has exactly one round.
while (violations.Count == 0 && Stopwatch.GetElapsedTime(began) + longestFaultTime < whole);

Console.WriteLine(tally);
if (violations.Count > 0) return 1;
string[] rare = mode == FaultMode.Random && whole >= TimeSpan.FromMinutes(30) ? [.. tally.Rare] : [];
foreach (var fault in rare) Console.WriteLine($"FAILED: too rare to be meaningful: {fault}");
return rare.Length;
