using System.Collections.Immutable;
using Akka.Zab.Health;
using Akka.Zab.Hosting;
using Akka.Zab.Protocol;
using Akka.Zab.Replica;
using Akka.Zab.Server.Cli.Status;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Server.Tests.Operation;

/// <summary>
/// What <c>zab status</c> makes of the servers' states. Server 1 leads. A fault is a broken link such as <c>2-3</c>, or
/// a server's id and its trait, such as <c>2:old</c>.
/// </summary>
public sealed class AllClearTests
{
    [Theory]
    [InlineData(3, "", "123", "one may fail without")]
    [InlineData(3, "2-3", "23", "if one more fails")]
    [InlineData(3, "2:DiskFull", "2", "if one more fails")]
    [InlineData(3, "1:DatabaseUnreachable", "1", "if one more fails")]
    [InlineData(3, "2:Slow", "123", "one may fail without")]
    [InlineData(3, "1:full 2:diverged", "123", "one may fail without")]
    [InlineData(5, "2-3", "12345", "one may fail without")]
    [InlineData(5, "2-3 4-5", "2345", "if one more fails")]
    [InlineData(3, "3:old", "123", "Cannot tell whether one may fail")]
    [InlineData(3, "3:old 2-3", "23", "if one more fails")]
    [InlineData(3, "2:old 3:old", "123", "Cannot tell whether one may fail")]
    [InlineData(3, "1:old 2:old 3:old", "123", "Cannot tell")]
    public void The_headline_agrees_with_the_servers_that_can_stop(int count, string faults, string ids, string detail)
    {
        var status = Status(count, faults);
        var members = status.Reports.Select((one, i) => one with { Id = i + 1, Ensemble = Members(count) }).ToArray();

        var permitted = Enumerable.Range(1, count).Where(id => StopDecision.Decide(id, members, status).CanStop);

        Assert.Equal(ids, string.Concat(permitted));
        Assert.Contains(detail, status.Diagnosis.Detail);
    }

    [Theory]
    [InlineData("1:full", "TreeFull 1", "memory limit")]
    [InlineData("2:diverged", "DigestMismatch 2", "Stop server 2,")]
    [InlineData("2:diverged 3:diverged", "DigestMismatch 1", "Stop server 1,")]
    [InlineData("3:filtered", "ClientPortUnreachable 3", "no answer within 2 s")]
    [InlineData("3:copying 1-3", "CatchingUp 3", "catching up")]
    public void A_finding_leaves_the_verdict_that_the_ensemble_can_write(string faults, string finding, string text)
    {
        var diagnosis = Status(3, faults).Diagnosis;

        var found = Assert.Single(diagnosis.Findings);
        Assert.Equal((true, finding), (diagnosis.CanWrite, $"{found.Kind} {string.Join(' ', found.Servers)}"));
        Assert.Contains(text, $"{found}");
    }

    [Theory]
    [InlineData("2:old 3:old 2:stalled", true)]
    [InlineData("2:old 3:old 2:stalled 3:stalled", null)]
    public void The_stalled_journals_of_old_servers_count(string faults, bool? canWrite) =>
        Assert.Equal(canWrite, Status(3, faults).Diagnosis.CanWrite);

    [Theory]
    [InlineData(true, "still copying")]
    [InlineData(false, "zab members add")]
    public void A_new_server_is_to_be_added_only_when_it_has_the_data(bool isCopying, string text)
    {
        var leader = State(1, 3, _ => false) with { Learners = new(2, 3, 4), Copying = isCopying ? new(4) : default };
        Assert.Contains(text, $"{Assert.Single(Diagnosis.Of([leader]).Findings)}");
    }

    [Theory]
    [InlineData(89, 0)]
    [InlineData(100, 1)]
    public void The_full_tree_of_an_old_leader_is_a_finding(int bytes, int findings)
    {
        var leader = new ServerReport("a:1", "leader").WithMntr($"zk_tree_bytes\t{bytes}\nzk_tree_limit_bytes\t100\n");
        var diagnosis = EnsembleStatus.Of([leader], [[]]).Diagnosis;
        Assert.Equal(findings, diagnosis.Findings.Count(finding => finding.Kind == FindingKind.TreeFull));
    }

    [Fact]
    public void A_new_server_that_copies_the_data_blames_no_settings()
    {
        var diagnosis = Diagnosis.Of([new(4, Ensemble.Unknown) { Phase = ServerPhase.CatchingUp, Leader = 1 }]);
        Assert.Equal("Server 4 is copying the data from server 1", diagnosis.Verdict);
    }

    [Theory]
    [InlineData(89, 0, 0)]
    [InlineData(90, 1, 2)]
    public void The_limits_of_a_replica_are_warnings(long watchBytes, int sequences, int warnings) => Assert.Equal(
        warnings,
        ReplicaWarnings.Of(new ReplicaStatus(0, 0, 0, 0, 0, 0, 0, 0)
        {
            WatchBytes = watchBytes,
            MaxWatchBytes = 100,
            SequencesNearOverflow = sequences,
        }).Count());

    [Fact]
    public async Task The_monitor_logs_a_failed_check_and_continues()
    {
        var (time, stopped, checks) = (new FakeTimeProvider(), new TaskCompletionSource(), 0);
        List<Exception?> logged = [];

        var running = HealthMonitor.RepeatAsync(Check, stopped.Task, new((_, e, _) => logged.Add(e), time), time);
        for (; !running.IsCompleted; await Task.Yield()) time.Advance(TimeSpan.FromSeconds(1));

        await running;
        Assert.IsType<InvalidOperationException>(Assert.Single(logged));

        Task<TimeSpan> Check()
        {
            if (++checks == 1) throw new InvalidOperationException();
            stopped.SetResult();
            return Task.FromResult(TimeSpan.FromDays(1));
        }
    }

    private static EnsembleStatus Status(int count, string faults)
    {
        Func<string, bool> has = faults.Split(' ').Contains;
        int[] ids = [.. Enumerable.Range(1, count)];
        return EnsembleStatus.Of(
            Array.ConvertAll(ids, id => has($"{id}:filtered")
                ? ServerReport.Failed($"zab{id}:2181", new(null, "no answer within 2 s"))
                : new ServerReport($"zab{id}:2181", id == 1 ? "leader" : "follower")
                {
                    JournalStalledFor = has($"{id}:stalled") ? TimeSpan.FromSeconds(9) : null,
                }),
            Array.ConvertAll(ids, id => ServerStateText.Parse(
                has($"{id}:old") || has($"{id}:filtered") ? "" : ServerStateText.Of(State(id, count, has)))));
    }

    private static ServerState State(int id, int count, Func<string, bool> has)
    {
        int[] others = [.. Enumerable.Range(1, count).Except([id])];
        return new(id, Members(count))
        {
            Phase = has($"{id}:copying") ? ServerPhase.CatchingUp : ServerPhase.Serving,
            Leader = 1,
            Learners = id == 1 ? new(others) : default,
            Copying = id == 1 ? new(Array.FindAll(others, other => has($"{other}:copying"))) : default,
            Diverged = has($"{id}:diverged") ? new(1) : default,
            TreePercent = has($"{id}:full") ? 99 : 50,
            Storage = Array.Find(Enum.GetValues<StorageFault>(), fault => has($"{id}:{fault}")),
            Contacts = others.ToImmutableDictionary(
                other => other,
                other => has($"{id}-{other}") || has($"{other}-{id}") ? Contact.Silent : Contact.Answers),
        };
    }

    private static Ensemble Members(int count) => new([.. Enumerable.Range(1, count).Select(
        id => new Member(id, MemberRole.Participant) { Host = $"zab{id}", Port = 4051, ElectionPort = 4052 })]);
}
