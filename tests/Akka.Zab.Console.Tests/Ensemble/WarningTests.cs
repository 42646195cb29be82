using Akka.Zab.Health;
using Akka.Zab.Pages.Ensemble;
using Akka.Zab.Protocol;

namespace Akka.Zab.Pages.Tests.Ensemble;

public class WarningTests
{
    [Fact]
    public void Only_what_needs_attention_is_a_warning()
    {
        var now = States.Noon.UtcDateTime;
        var good = new ServerCondition
        {
            BackedUp = now.AddHours(-7),
            BackupPeriod = TimeSpan.FromHours(6),
            Certificates = [("http", now.AddDays(31))],
        };
        (ServerCondition Condition, string Titles)[] cases =
        [
            (new(), ""),
            (good, ""),
            (good with { BackedUp = now.AddHours(-10) }, "Backups are out of date"),
            (good with { BackedUp = now.AddHours(-10), BackupFailure = "Full." }, "Backups are failing"),
            (good with { HistoryFailure = "Full." }, "The history cannot be written"),
            (good with { Certificates = [("http", now.AddDays(-1))] }, "The certificate has expired"),
            (good with { Authorities = [("a", now), ("b", now)] }, "A trusted CA expires in less than a day"),
            (good with { RefusedRenewals = [("a", "Old."), ("b", "Old.")] }, "A new certificate was refused"),
            (good with { FormerZooKeeper = "It serves." }, "ZooKeeper has run since the move"),
            (good with { DamagedFiles = "damaged-1" }, "Damaged files needed a repair"),
        ];

        Assert.Equal(
            cases.Select(static one => one.Titles),
            cases.Select(one => string.Concat(one.Condition.Warnings(now).Select(static warning => warning.Title))));
    }

    [Fact]
    public void The_warnings_of_other_servers_are_merged_and_end_the_green_status()
    {
        var good = States.Of(3, leader: 1);
        ServerWarning[] all = [new("a", ""), new("b", "", IsUrgent: true)];
        ServerView warn(ServerView one) => one with { Last = one.Last! with { Warnings = all[..(one.Id - 1)] } };

        var state = good with { Servers = [.. good.Servers.Select(warn)] };

        Assert.Equal(("ok", "warn"), (good.Tone, state.Tone));
        Assert.Equal([[3], [2, 3]], state.Warnings.Select(static one => one.Servers));
    }
}
