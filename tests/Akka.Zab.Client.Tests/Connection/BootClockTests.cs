using System.Globalization;

namespace Akka.Zab.Client.Tests.Connection;

public class BootClockTests
{
    [Fact]
    public void The_lease_counts_the_uptime_which_includes_sleep()
    {
        var time = new ZabClientOptions().Time;
        Assert.Equal(!OperatingSystem.IsWindows(), time is BootClock);
        Assert.IsType<TimerThread.Entry>(ClientThreads.CreateTimer(time, static () => { }));

        // The kernel rounds the uptime, and a container may show a shorter one.
        var uptime = OperatingSystem.IsLinux() ? File.ReadAllText("/proc/uptime").Split(' ')[0] : "0";
        var now = time.GetElapsedTime(0, new ClientSession(time).Lease.Now);
        Assert.True(now.TotalSeconds >= double.Parse(uptime, CultureInfo.InvariantCulture) - 1);
    }

    [TimeNamespaceFact, Trait("Tier", "System")]
    public async Task A_day_of_sleep_advances_the_lease_clock_by_a_day()
    {
        // The offset moves CLOCK_BOOTTIME ahead of the other monotonic clocks, as a suspend does.
        var sleep = TimeSpan.FromDays(1);
        var before = LeaseTime();

        var printed = await Command.For(typeof(BootClockTests).Assembly)
            .Under("unshare", "--time", "--fork", $"--boottime={sleep.TotalSeconds}").OutputAsync();

        Assert.InRange(TimeSpan.Parse(printed.Trim(), CultureInfo.InvariantCulture) - sleep, before, LeaseTime());
    }

    internal static TimeSpan LeaseTime()
    {
        var time = new ZabClientOptions().Time;
        return time.GetElapsedTime(0, new ClientSession(time).Lease.Now);
    }

    private sealed class TimeNamespaceFactAttribute : FactAttribute
    {
        public TimeNamespaceFactAttribute()
        {
            if (!Environment.IsPrivilegedProcess || !File.Exists("/proc/self/ns/time"))
                Skip = "Needs root and Linux time namespaces.";
        }
    }
}
