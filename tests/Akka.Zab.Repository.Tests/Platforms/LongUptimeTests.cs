using System.Diagnostics;
using System.Text.Json.Nodes;
using Akka.Zab.Admin.Commands;
using Akka.Zab.ZooKeeper.Connections;
using Akka.Zab.ZooKeeper.Words;

namespace Akka.Zab.Repo.Tests.Platforms;

/// <summary>Linux's timestamps are nanoseconds since the boot, so their products soon exceed 64 bits.</summary>
public sealed class LongUptimeTests
{
    private const long Seconds = 110 * 24 * 60 * 60;

    private readonly ConnectionSnapshot _connection = new(
        "127.0.0.1:5555", true, ConnectionStatistics.None, 1, 4000, DateTimeOffset.UnixEpoch,
        new LastAnswer(Operation: 12, Xid: 1, Zxid: 1, AnsweredAt: Seconds * Stopwatch.Frequency, Latency: 0));

    [Fact]
    public void Cons_has_the_time_of_the_last_response() =>
        Assert.Contains($",lresp={Seconds * 1000},", ConnectionAnswers.Cons([_connection]));

    [Fact]
    public void The_HTTP_command_has_the_time_of_the_last_response()
    {
        var server = new ServerSnapshot(default!, default!, default!, [_connection], default, default, default!);
        var json = new JsonObject();

        ServerAnswers.Connections(server, json);

        Assert.Equal(Seconds * 1000, (long)json["connections"]![0]!["last_response_time"]!);
    }

    [Fact]
    public void The_average_latency_stays_right_with_a_thousand_requests_always_in_flight()
    {
        var traffic = new Traffic();

        for (var i = 0; i < 1000; i++) traffic.Answer((int)Seconds, Stopwatch.Frequency);

        Assert.Equal(1000, traffic.With(outstanding: 0).LatencyAverageMs, precision: 3);
    }
}
