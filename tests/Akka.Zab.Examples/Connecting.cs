using Akka.Actor;
using Akka.Configuration;

namespace Akka.Zab.Examples;

/// <summary>The ways to open a session.</summary>
public class Connecting(Ensembles ensembles) : Example(ensembles)
{
    [Theory, MemberData(nameof(OverTheWire))]
    public async Task With_a_connection_string(Via via)
    {
        var connectionString = await ConnectStringAsync(via);

        // connectionString is, for example, "zab1:2181,zab2:2181,zab3:2181".
        var options = new ZabClientOptions { SessionTimeout = TimeSpan.FromSeconds(5) };
        await using var zab = await ZabClient.ConnectAsync(connectionString, options, ct);

        await zab.CreateAsync("/greeting", Bytes("hello"), cancellation: ct);
        var read = await zab.GetDataAsync("/greeting", cancellation: ct);
        await zab.SetDataAsync("/greeting", Bytes("hello again"), read.Stat.Version, ct);

        Assert.Equal("hello again", Text((await zab.GetDataAsync("/greeting", cancellation: ct)).Data));
    }

    [Theory, MemberData(nameof(OverTheWire))]
    public async Task With_a_new_session_whenever_one_ends(Via via)
    {
        var connectionString = await ConnectStringAsync(via);

        await using var sessions = new ZabSessions(connectionString);

        var zab = await sessions.GetAsync(ct); // ask for each unit of work; do not dispose the client

        await zab.DisposeAsync(); // simulates an expired session
        Assert.NotEqual(zab.SessionId, (await sessions.GetAsync(ct)).SessionId);
    }

    [Theory, MemberData(nameof(OverTheWire))]
    public async Task With_HOCON(Via via)
    {
        var parts = (await ConnectStringAsync(via)).Split('/');
        using var system = ActorSystem.Create("orders", ConfigurationFactory.ParseString($$"""
            akka.zab.client {
              transport = wire # or akka, with addresses such as "akka.tcp://zab@server1:4051"
              servers = ["{{parts[0]}}"]
              chroot = "/{{parts[1]}}"
              session-timeout = 5s
            }
            """));
        await using var zab = await ZabClient.ConnectAsync(system, ct);
        Assert.Empty((await zab.GetChildrenAsync("/", cancellation: ct)).Names);
    }
}
