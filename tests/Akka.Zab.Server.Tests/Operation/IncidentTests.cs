using Akka.Zab.Client;
using Akka.Zab.Server.Cli.Status;

namespace Akka.Zab.Server.Tests.Operation;

/// <summary>The diagnosis of real servers. The nemesis checks it under faults of disks and networks.</summary>
[Trait("Tier", "System")]
public sealed class IncidentTests : IAsyncLifetime
{
    private readonly ServerProcesses _servers = new() { HasShippedTimes = true };

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _servers.DisposeAsync();

    [Fact]
    public async Task A_lost_quorum_and_a_stalled_election_are_explained_until_they_end()
    {
        _servers.Start(1, 2, 3);
        await ExpectAsync(true, "");
        await _servers.KillAsync(2, 3);
        await ExpectAsync(false, "NotRunning 2; NotRunning 3");
        await _servers[1].LineAsync("that is not a quorum");
        foreach (var listed in (string[])[_servers.Hosts, _servers.ClientAddress(1)])
            Assert.Equal(1, (await ZabProcess.RunAsync("status", "--servers", listed)).ExitCode);

        Directory.Delete(Path.Combine(_servers.Folder, "3"), recursive: true);
        _servers.Start(3);
        await ExpectAsync(false, "NotRunning 2; StalledElection 2");
        var (exitCode, output) = await ZabProcess.RunAsync("status", "--can-write", "--servers", _servers.Hosts);
        Assert.Equal(1, exitCode);
        Assert.Contains("Server 2 is down", output);

        _servers.Start(2);
        await ExpectAsync(true, "");
    }

    [Fact]
    public async Task Every_all_clear_agrees_with_what_a_client_sees()
    {
        const string Small = "akka.zab.memory.max-tree = 1MiB";
        var survey = new EnsembleSurvey(_servers.Hosts.Split(','), null, WordClient.DefaultTimeout(null));
        await using ZabProcess first = Start(1, Small), second = Start(2, Small), third = Start(3, Small);
        await ExpectAsync(true, "");
        await using var client = await ZabClient.ConnectAsync(_servers.ClientAddress(1));
        await client.CreateAsync("/a", new byte[1_000_000]);
        await Assert.ThrowsAsync<ZabException>(() => client.CreateAsync("/b", new byte[100_000]));
        await ExpectAsync(true, $"TreeFull {await _servers.LeaderAsync()}");
        await client.DeleteAsync("/a");
        await ExpectAsync(true, "");
        await client.CreateAsync("/b", new byte[100_000]);

        // A large value is refused long before the tree is nearly full.
        await client.CreateAsync("/a", new byte[500_000]);
        await Assert.ThrowsAsync<ZabException>(() => client.CreateAsync("/c", new byte[600_000]));
        await ExpectAsync(true, $"TreeFull {await _servers.LeaderAsync()}");
        await client.DeleteAsync("/a");
        await ExpectAsync(true, "");

        await Poll.UntilAsync(() => CanStopAsync(3), Hang.Limit);
        ZabProcess.Signal(third.Id, "KILL");
        await ExpectAsync(true, "NotRunning 3");
        await using var later = await ZabClient.ConnectAsync(_servers.ClientAddress(1));
        await later.CreateAsync("/c", [1]);
        Assert.Equal((false, false), (await CanStopAsync(1), await CanStopAsync(2)));

        async Task<bool> CanStopAsync(int id) => (await survey.DecideStopAsync(id, default)).Decision.CanStop;
    }

    [Fact]
    public async Task A_wrong_secret_and_a_wrong_certificate_are_told_apart()
    {
        using Authority trusted = new(), foreign = new("CN=foreign");
        var authorities = trusted.PemFile();
        await using ZabProcess first = Start(1, Secured("a", trusted)), second = Start(2, Secured("a", trusted));
        await using (Start(3, Secured("a", trusted))) await ExpectAsync(true, "");
        await using (Start(3, Secured("b", trusted))) await ExpectAsync(true, "WrongSecret 3");
        await using (Start(3, Secured("a", foreign))) await ExpectAsync(true, "TlsFailure 3");

        Directory.Delete(Path.Combine(_servers.Folder, "3"), recursive: true);
        await using var empty = Start(3, Secured("a", trusted));
        Assert.Contains((await ExpectAsync(true, "")).Past, past => past.Contains("server 3 caught up after a start"));

        string Secured(string secret, Authority issuer) => $$"""
            akka.zab.secret = "{{secret}}-0123456789abcdef"
            akka.remote.dot-netty.tcp {
              enable-ssl = on
              ssl.certificate { {{Authority.Settings(issuer.File(issuer.Sign("CN=zab"), $"{Guid.NewGuid()}.p12"))}} }
              ssl.authorities = "{{authorities}}"
            }
            """;
    }

    [ToolFact]
    public async Task An_idle_server_names_its_unreachable_database()
    {
        if (PostgresServer.Programs is null) throw new MissingException("PostgreSQL is not installed.");
        using var database = PostgresServer.Start();
        var connection = database.ConnectionString("postgres");
        await using var server = Start(1, $$"""
            akka.zab.members = [{ id = 1, address = "{{_servers.Address(1)}}" }]
            akka.zab.journal { provider-name = PostgreSQL, connection-string = "{{connection}}" }
            """);
        var only = _servers.ClientAddress(1);
        await ExpectAsync(true, "", only);
        database.Stop();
        await ExpectAsync(false, "DatabaseUnreachable 1", only);
        database.Restart();
        await ExpectAsync(true, "", only);
    }

    private ZabProcess Start(int id, string settings)
    {
        var (file, data) = (Path.Combine(_servers.Folder, $"{id}.conf"), Path.Combine(_servers.Folder, $"{id}"));
        var protocol = settings.Contains("enable-ssl") ? "akka.ssl.tcp:" : "akka.tcp:";
        File.WriteAllText(file, $"{_servers.Hocon(id).Replace("akka.tcp:", protocol)}\n{settings}");
        return ZabProcess.Start("server", "--config", file, "--data", data);
    }

    private async Task<Health.Diagnosis> ExpectAsync(bool canWrite, string findings, string? hosts = null)
    {
        var survey = new EnsembleSurvey((hosts ?? _servers.Hosts).Split(','), null, WordClient.DefaultTimeout(null));
        Health.Diagnosis last = null!;
        await Poll.ForAsync(
            ReadAsync, found => found == (canWrite, findings), Hang.Limit, intervalMs: 300);
        return last;

        async Task<(bool?, string)> ReadAsync()
        {
            last = (await survey.DiagnoseAsync(await survey.ReportsAsync(default), isSplit: false, default)).Diagnosis;
            // The test's certificates expire soon.
            return (last.CanWrite, string.Join("; ", last.Findings.Where(one => one.Kind != Health.FindingKind.Upkeep)
                .Select(one => $"{one.Kind} {string.Join(' ', one.Servers)}")));
        }
    }
}
