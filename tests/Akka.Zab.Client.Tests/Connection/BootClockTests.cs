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
        var now = time.GetElapsedTime(0, new WatchHub(time).Lease.Now);
        Assert.True(now.TotalSeconds >= double.Parse(uptime, CultureInfo.InvariantCulture) - 1);
    }
}
