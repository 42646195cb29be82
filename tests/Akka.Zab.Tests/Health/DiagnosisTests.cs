using System.Collections.Immutable;
using Akka.Zab.Health;
using Akka.Zab.History;
using Akka.Zab.Protocol;

namespace Akka.Zab.Tests.Health;

/// <summary>
/// Server 1 leads an ensemble of three. A state is a server's id and how it differs from a healthy one, such as
/// <c>2 Looking 3=Silent</c>. Each state passes through its text.
/// </summary>
public class DiagnosisTests
{
    private static readonly Ensemble Three = new([.. Enumerable.Range(1, 3).Select(
        id => new Member(id, MemberRole.Participant) { Host = $"zab{id}", Port = 4051, ElectionPort = 4052 })]);

    [Theory]
    [InlineData("1; 2; 3", true, "")]
    [InlineData("2", true, "")]
    [InlineData("1 3=Refused; 2 3=None", true, "NotRunning 3")]
    [InlineData("1 3=Silent; 2 3=Pending", true, "Silent 3")]
    [InlineData("1 3=UnknownHost; 2 3=Silent", true, "UnknownHost 3")]
    [InlineData("1 3=Pending; 2 3=Pending", true, "Unexplained 3")]
    [InlineData("1 3=Silent; 2 3=Silent; 3 Looking 1=Silent 2=Silent", true, "Isolated 3")]
    [InlineData("1 3=Silent; 2; 3 Looking 1=Silent", true, "BrokenLink 1 3")]
    [InlineData("1 3=Silent; 2", true, "BrokenLink 1 3")]
    [InlineData("1; 2 3=Silent; 3 2=Silent", true, "BrokenLink 2 3")]
    [InlineData("1 3=SecretDiffers; 2 3=Silent", true, "WrongSecret 3")]
    [InlineData("1 3=TlsFails; 2 3=TlsFails; 3 Looking 1=Silent 2=Silent", true, "TlsFailure 3")]
    [InlineData("1; 2 DiskFull Looking; 3", true, "DiskFull 2")]
    [InlineData("1; 2 Slow; 3", true, "JournalSlow 2")]
    [InlineData("1; 2 DatabaseUnreachable; 3", true, "DatabaseUnreachable 2")]
    [InlineData("1; 2; 3 CatchingUp Lost", true, "CatchingUp 3")]
    [InlineData("1; 2; 3 Looking", true, "Unexplained 3")]
    [InlineData("1; 2; 3; 4", true, "NotMember 4")]
    [InlineData("1 3=Refused; 2 Stalled 3=Refused", false, "NotRunning 3; JournalStalled 2")]
    [InlineData("1 Looking 2=Refused 3=Refused", false, "NotRunning 2; NotRunning 3")]
    [InlineData("1 Looking 2=Refused 3=Silent", false, "NotRunning 2; Silent 3")]
    [InlineData("1 Looking 2=Refused; 3 Looking New 2=Refused", false, "NotRunning 2; StalledElection 2")]
    [InlineData("1 Looking; 2 Looking Lost; 3 Looking New", false, "StalledElection 2 3")]
    [InlineData("1 Looking New; 2 Looking New; 3 Looking New", false, "")]
    [InlineData("3 Looking 1=Silent 2=Silent", null, "Unexplained 1 2 3")]
    [InlineData("3 Looking 1=SecretDiffers 2=SecretDiffers", null, "WrongSecret 3")]
    [InlineData("1 2=Pending 3=Pending", null, "Unexplained 2; Unexplained 3")]
    [InlineData("", null, "")]
    public void It_names_the_faulty_server_and_no_other_cause(string states, bool? canWrite, string findings)
    {
        var diagnosis = Of(states);

        Assert.Equal(
            (canWrite, findings),
            (diagnosis.CanWrite,
                string.Join("; ", diagnosis.Findings.Select(one => $"{one.Kind} {string.Join(' ', one.Servers)}"))));
    }

    [Theory]
    [InlineData("New", "starts a new ensemble"), InlineData("Lost", "zab restore"), InlineData("Begins", "it serves")]
    public void A_single_server_that_waits_for_an_ensemble_is_explained(string vote, string advice)
    {
        var alone = State($"2 Looking {vote}") with { Ensemble = new([Three.Find(2)!]), Contacts = [] };

        var diagnosis = Diagnosis.Of([alone]);

        Assert.DoesNotContain("unknown", diagnosis.Detail);
        Assert.Matches($"akka.zab.join.*{advice}", Assert.Single(diagnosis.Findings).Next);
    }

    [Fact]
    public void A_server_that_only_another_follower_reaches_is_no_spare() =>
        Assert.EndsWith("if one more fails, writes stop.", Of("1 3=Silent; 2").Detail);

    [Fact]
    public void A_server_that_may_be_cut_off_asks_for_no_restarts() =>
        Assert.Equal(0, Of("3 Looking 1=Silent 2=Silent").Missing);

    [Fact]
    public void A_copy_does_not_say_that_a_server_of_its_original_is_down()
    {
        var (original, host) = (State("1 3=Refused"), Three.Members[2].Host);
        static string Down(ServerState state) =>
            $"{Diagnosis.Of([state]).Findings.Single(one => one.Kind == FindingKind.NotRunning)}";

        Assert.Contains(host, Down(original));
        Assert.DoesNotContain(host, Down(original with { Warnings = [ServerCondition.Moved] }));
    }

    [Fact]
    public void A_copy_is_not_told_to_take_the_secret_of_its_original() => Assert.Contains(
        "restore drill", $"{Assert.Single(Of("3 Looking 1=SecretDiffers 2=SecretDiffers").Findings)}");

    [Fact]
    public void A_deposed_leader_does_not_count() =>
        Assert.Equal(2, Diagnosis.Of([State("1"), State("3") with { Leader = 2, Epoch = 2 }]).Leader);

    [Fact]
    public void A_long_election_without_a_known_cause_says_so() =>
        Assert.Contains("The cause is unknown", Of("1 Looking; 2 Looking; 3 Looking").Detail);

    // Probes wait behind the data, so the two servers may have neither a state nor a reply from each other.
    [Theory]
    [InlineData("1 Looking Sends 2=Refused; 3 CatchingUp 2=Refused", 2)]
    [InlineData("1 Looking Sends 2=Refused 3=Silent; 3 CatchingUp 1=Silent 2=Refused", 2)]
    [InlineData("1 Looking Sends 2=Refused 3=Silent", 2)]
    [InlineData("3 CatchingUp 1=Silent 2=Refused", 2)]
    [InlineData("2 CatchingUp; 3 CatchingUp 1=Pending", 1)]
    [InlineData("1 Looking Sends; 2 CatchingUp; 3 CatchingUp", 1)]
    public void An_epoch_that_waits_for_a_catch_up_names_that_server(string states, int findings)
    {
        var diagnosis = Of(states);

        Assert.Equal((false, "Writes have stopped: server 3 is catching up"), (diagnosis.CanWrite, diagnosis.Verdict));
        Assert.Equal([3], diagnosis.Findings.Single(one => one.Kind == FindingKind.CatchingUp).Servers);
        Assert.Equal((findings, 0), (diagnosis.Findings.Count, diagnosis.Missing));
    }

    [Theory]
    [InlineData(1, 2)]
    [InlineData(16, 0)]
    public void A_pause_and_a_loss_of_data_are_listed_for_a_while_but_are_no_findings(int minutes, int listed)
    {
        var ago = TimeSpan.FromMinutes(minutes);
        var diagnosis = Diagnosis.Of([State("1") with { PausedAgo = ago, ReadmittedAgo = ago }]);
        Assert.Equal((listed, 0), (diagnosis.Past.Count, diagnosis.Findings.Count));
    }

    [Theory]
    [InlineData("diag is not executed because it is not in the whitelist.", 0)]
    [InlineData("server\t1\nphase\tServ", 0)]
    [InlineData("server\t999\n\n", 0)]
    [InlineData("server\t1\nphase\t77\nnew\tkey\ncontact\tx\npause_ms\t9223372036854775807\nwarning\t\e[2J\n\n", 1)]
    public void Incomplete_and_unknown_text_is_skipped(string text, int count)
    {
        var states = ServerStateText.Parse(text);
        Assert.Equal(count, states.Length);
        Assert.Empty(states.SelectMany(state => state.Warnings));
    }

    internal static Diagnosis Of(string states) => Diagnosis.Of(ServerStateText.Parse(string.Concat(
        states.Split("; ", StringSplitOptions.RemoveEmptyEntries).Select(State).Select(ServerStateText.Of))));

    private static ServerState State(string text)
    {
        var id = text[0] - '0';
        var healthy = new ServerState(id, Three)
        {
            Phase = ServerPhase.Serving,
            Leader = 1,
            Epoch = 1,
            Learners = id == 1 ? new ServerSet(2, 3) : default,
            LeaderlessFor = TimeSpan.FromMinutes(1),
            StorageDelay = TimeSpan.FromSeconds(3),
            Contacts = Enumerable.Range(1, 3).Except([id]).ToImmutableDictionary(other => other, _ => Contact.Answers),
        };
        return text.Split(' ').Skip(1).Aggregate(healthy, (state, word) =>
            Enum.TryParse(word, out ServerPhase phase) ? state with { Phase = phase }
            : word == "Sends" ? state with { Copying = new ServerSet(3) }
            : Enum.TryParse(word, out StorageFault storage) ? state with { Storage = storage }
            : Enum.TryParse(word, out VoteState vote) ? state with { Vote = vote }
            : state with { Contacts = state.Contacts.SetItem(word[0] - '0', Enum.Parse<Contact>(word[2..])) });
    }
}
