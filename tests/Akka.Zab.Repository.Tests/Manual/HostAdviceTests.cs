using Akka.Hosting;
using Akka.Remote.Hosting;
using Akka.Zab.Extensions;
using Akka.Zab.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Akka.Zab.Repo.Tests.Manual;

/// <summary>The settings that the manual gives to applications, with real servers.</summary>
[Trait("Tier", "System")]
public sealed class HostAdviceTests
{
    [Fact]
    public async Task The_first_web_application_reaches_production_by_its_settings()
    {
        await using (var dev = await ServerProcesses.StartAsync("--servers", "1"))
            await CallByNameAsync($"Zab:ConnectionString={dev.ClientAddress(1)}");

        await using var production = new SecuredEnsemble();
        await production.StartAsync();
        await production.CloseRootAsync();
        var printed = await production.PrepareApplicationAsync();

        await CallByNameAsync([.. printed.Select(static variable => variable.Replace("Zab__", "Zab:"))]);
    }

    [Fact]
    public async Task Embedded_members_form_an_ensemble_with_PEM_files()
    {
        using var files = new FolderOfFiles();
        Assert.Equal(0, (await InProcessCommand.RunAsync("init", "127.0.0.1", "--output", files.PathOf("a"))).ExitCode);
        var tls = MarkdownPage.Read("src/docs/develop/embedding.md").BlockWith("enable-ssl")
            .Replace("app1.pem", files.PathOf("a/server-1/server.pem")).Replace("ca.pem", files.PathOf("a/ca/ca.pem"));
        var ports = FreePorts.Of(2);
        using var one = Member(1);
        using var two = Member(2);

        await Task.WhenAll(one.StartAsync(), two.StartAsync());

        var zab = await one.Services.GetRequiredService<IZabClientProvider>().GetAsync();
        Assert.Equal("/a", (await zab.CreateAsync("/a", [])).Path);
        await Task.WhenAll(one.StopAsync(), two.StopAsync());

        Microsoft.Extensions.Hosting.IHost Member(int id)
        {
            var builder = OneServer.Builder();
            builder.Services.AddAkka("orders", akka => akka
                .AddHocon($"{tls}\n{FixtureSettings.SlowFailover}", HoconAddMode.Prepend)
                .WithRemoting("127.0.0.1", ports[id - 1])
                .WithZabMember(member =>
                {
                    (member.ServerId, member.DataFolder, member.Secret) = (id, files.PathOf($"{id}"), new('s', 16));
                    for (var i = 1; i <= 2; i++) member.Members[i] = $"akka.ssl.tcp://orders@127.0.0.1:{ports[i - 1]}";
                }));
            builder.Services.AddZabClient(static zab => zab.ConnectTimeout = zab.SessionTimeout = Hang.Limit);
            return builder.Build();
        }
    }

    [ToolFact]
    public async Task A_silent_leaders_transaction_does_not_block_its_successor()
    {
        if (PostgresServer.Programs is null) throw new MissingException("PostgreSQL is not installed.");
        var advice = MarkdownPage.Read("src/docs/develop/akka.md").BlockWith("Options=").Trim().Replace("10s", "1s");
        using var server = PostgresServer.Start();
        await using var database = NpgsqlDataSource.Create($"{server.ConnectionString("postgres")};{advice}");
        await database.CreateCommand("CREATE TABLE billing AS SELECT 0 AS total").ExecuteNonQueryAsync();
        await using var silent = await database.OpenConnectionAsync();
        await new NpgsqlCommand("BEGIN; UPDATE billing SET total = 100", silent).ExecuteNonQueryAsync();

        var successor = database.CreateCommand("UPDATE billing SET total = total + 1 RETURNING total");

        Assert.Equal(1, await successor.ExecuteScalarAsync());
    }

    [ToolFact]
    public async Task The_trigger_refuses_a_late_event_whose_number_was_deleted()
    {
        if (PostgresServer.Programs is null) throw new MissingException("PostgreSQL is not installed.");
        using var server = PostgresServer.Start();
        await using var database = NpgsqlDataSource.Create(server.ConnectionString("postgres"));
        await RunAsync("CREATE TABLE journal (persistence_id text, sequence_number bigint)");
        await RunAsync(MarkdownPage.Read("src/docs/develop/akka.md").BlockWith("CREATE TRIGGER"));
        await RunAsync("INSERT INTO journal VALUES ('a', 1), ('a', 2); DELETE FROM journal WHERE sequence_number < 2");

        var late = await Assert.ThrowsAsync<PostgresException>(() => RunAsync("INSERT INTO journal VALUES ('a', 1)"));

        Assert.Equal(PostgresErrorCodes.RaiseException, late.SqlState);
        Assert.Equal(2, await RunAsync("INSERT INTO journal VALUES ('a', 3), ('b', 1)"));

        Task<int> RunAsync(string sql) => database.CreateCommand(sql).ExecuteNonQueryAsync();
    }

    private static async Task CallByNameAsync(params string[] settings)
    {
        string[] urls = [.. FreePorts.Of(2).Select(static port => $"http://127.0.0.1:{port}")];
        await using var app = OrdersApp.Build(
            [.. settings, $"urls={string.Join(';', urls)}", "Logging:LogLevel:Default=Warning"]);
        await app.StartAsync();
        var zab = await app.Services.GetRequiredService<IZabClientProvider>().GetAsync();
        var registry = new Client.Recipes.ZabServiceRegistry(zab, "/services");
        await OneServer.UntilAsync(async () => (await registry.GetInstancesAsync("orders")).Count > 0);

        using var http = new HttpClient();
        Assert.Equal($"orders at {urls[0]}", await http.GetStringAsync($"{urls[1]}/call"));
        await app.StopAsync();
    }
}
