using Akka.Zab.Protocol;

namespace Akka.Zab.Tests.Protocol;

public class ServicePeriodsTests
{
    [Theory]
    [InlineData(true, true, 5, true, true)]
    [InlineData(true, true, 6, true, true)]
    [InlineData(true, true, 7, true, false)]
    [InlineData(true, true, 6, false, false)]
    [InlineData(true, false, 6, true, false)]
    [InlineData(false, true, 6, true, false)]
    public void Connections_of_epoch_5_resume_only_if_every_leader_in_between_settles_writes(
        bool isEnabled, bool oldSettles, int newEpoch, bool newSettles, bool resumes)
    {
        var periods = new ServicePeriods(isEnabled);
        Assert.Null(periods.Start(5, oldSettles ? 1 : null));
        periods.Stop();

        Assert.Equal(isEnabled && oldSettles, periods.Holds);
        Assert.Equal(resumes ? 9 : null, periods.Start(newEpoch, newSettles ? 9 : null));
    }

    [Fact]
    public void Released_connections_do_not_resume()
    {
        var periods = new ServicePeriods(isEnabled: true);
        periods.Start(5, 1);
        periods.Stop();
        periods.Release();

        Assert.Null(periods.Start(6, 9));
    }
}
