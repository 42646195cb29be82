using System.Diagnostics;
using System.Globalization;
using Akka.Zab.Nemesis;
using Akka.Zab.Simulation.Checking;

if (args is [FullDiskStart.Mode, var disk])
{
    await FullDiskStart.RunAsync(disk);
    return 0;
}

// Arguments: SEED SECONDS FOLDER. Runs inside the namespaces that NemesisTests creates, and exits when its input ends.
var seed = int.Parse(args[0], CultureInfo.InvariantCulture);
var whole = TimeSpan.FromSeconds(int.Parse(args[1], CultureInfo.InvariantCulture));
var began = Stopwatch.GetTimestamp();
new Thread(() =>
{
    while (Console.In.Read() >= 0)
    {
    }
    Environment.Exit(2);
})
{ IsBackground = true }.Start();

// A round also needs time for its start, the recovery period and the checks.
var faultTime = TimeSpan.FromSeconds(Math.Min(45, whole.TotalSeconds * 0.75));
var tally = new Tally();
var network = new Network([1, 2, 3]);
IReadOnlyList<Violation> violations = [];
do
{
    var folder = Path.Combine(args[2], $"{seed}");
    Directory.CreateDirectory(folder);
    // The database runs as another user.
    new Command("chmod", "755", args[2]).Run();
    new Command("chmod", "777", folder).Run();
    Environment.SetEnvironmentVariable("TMPDIR", folder);
    violations = await new Round(seed, faultTime, folder).RunAsync(network, tally);
    Console.WriteLine($"seed {seed}: {(violations.Count == 0 ? "ok" : "FAILED")}");
    foreach (var violation in violations.Take(10)) Console.WriteLine(violation);
    if (violations.Count == 0) Directory.Delete(folder, recursive: true);
    seed++;
}
while (violations.Count == 0 && Stopwatch.GetElapsedTime(began) + faultTime < whole);

Console.WriteLine(tally);
if (violations.Count > 0) return 1;
string[] rare = whole >= TimeSpan.FromHours(1) ? [.. tally.Rare] : [];
foreach (var fault in rare) Console.WriteLine($"FAILED: too rare to be meaningful: {fault}");
return rare.Length;
