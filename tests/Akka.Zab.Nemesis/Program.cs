using System.Diagnostics;
using System.Globalization;
using Akka.Zab.Nemesis;
using Akka.Zab.Nemesis.SeedNodes;
using Akka.Zab.Simulation.Checking;

if (args is [FullDiskStart.Mode, var disk])
{
    await FullDiskStart.RunAsync(disk);
    return 0;
}

// Arguments: MODE SEED SECONDS FOLDER. Runs inside the namespaces that NemesisTests creates.
var seed = int.Parse(args[1], CultureInfo.InvariantCulture);
var whole = TimeSpan.FromSeconds(int.Parse(args[2], CultureInfo.InvariantCulture));
var began = Stopwatch.GetTimestamp();
ServerNetwork.ExitWhenInputEnds();
if (args[0] is SampleRound.Mode or FailoverRound.Mode)
{
    foreach (var setup in SiteSetup.Rounds(seed, whole, args[3]))
        await (args[0] == SampleRound.Mode ? SampleRound.RunAsync(setup) : FailoverRound.RunAsync(setup));
    return 0;
}

var mode = Enum.Parse<FaultMode>(args[0]);
// With 0 seconds there is one round, whose lasting or recurring faults only just outlast a session timeout.
var faultTime = TimeSpan.FromSeconds(
    whole > TimeSpan.Zero ? 45 : mode switch { FaultMode.Lasting => 24, FaultMode.Random => 45, _ => 15 });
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
while (violations.Count == 0 && Stopwatch.GetElapsedTime(began) + faultTime < whole);

Console.WriteLine(tally);
if (violations.Count > 0) return 1;
string[] rare = mode == FaultMode.Random && whole >= TimeSpan.FromMinutes(30) ? [.. tally.Rare] : [];
foreach (var fault in rare) Console.WriteLine($"FAILED: too rare to be meaningful: {fault}");
return rare.Length;
