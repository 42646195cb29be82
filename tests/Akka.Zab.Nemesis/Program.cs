using System.Diagnostics;
using System.Globalization;
using Akka.Zab.Nemesis;
using Akka.Zab.Simulation.Checking;

if (args is [FullDiskStart.Mode, var disk])
{
    await FullDiskStart.RunAsync(disk);
    return 0;
}

// SEED SECONDS FOLDER: a run, in namespaces of its own. It ends with its input, and all that it made ends with it.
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

// Beside the faults, a round needs time for its start, the calm and the checks.
var faulty = TimeSpan.FromSeconds(Math.Min(45, whole.TotalSeconds * 0.75));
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
    violations = await new Round(seed, faulty, folder).RunAsync(network, tally);
    Console.WriteLine($"seed {seed}: {(violations.Count == 0 ? "ok" : "WRONG")}");
    foreach (var violation in violations.Take(10)) Console.WriteLine(violation);
    if (violations.Count == 0) Directory.Delete(folder, recursive: true);
    seed++;
}
while (violations.Count == 0 && Stopwatch.GetElapsedTime(began) + faulty < whole);

Console.WriteLine(tally);
if (violations.Count > 0) return 1;
string[] rare = whole >= TimeSpan.FromHours(1) ? [.. tally.Rare] : [];
foreach (var fault in rare) Console.WriteLine($"WRONG: too rare to show anything: {fault}");
return rare.Length;
