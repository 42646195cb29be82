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

    [Theory]
    [InlineData(5, true)]
    [InlineData(6, true)]
    [InlineData(7, false)]
    [InlineData(0, false)]
    public void Connections_of_epoch_5_resume_in_epoch_8_if_all_leaders_since_6_have_recorded_reattachments(
        int recordedSince, bool resumes)
    {
        var periods = new ServicePeriods(isEnabled: true);
        periods.Start(5, 1);
        periods.Stop();
        periods.Enter(8, recordedSince);

        Assert.Equal(resumes ? 9 : null, periods.Start(8, 9));
    }

    [Theory]
    [InlineData(true, 0, 7)]
    [InlineData(true, 4, 4)]
    [InlineData(false, 4, 0)]
    public void A_leader_whose_history_is_of_epoch_6_knows_that_no_later_epoch_has_served(
        bool records, int known, int since)
    {
        var periods = new ServicePeriods(records);
        periods.Enter(6, known);
        periods.Lead(9, previous: 6);
        periods.Start(9, 1);

        Assert.Equal(since, periods.RecordedSince);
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
