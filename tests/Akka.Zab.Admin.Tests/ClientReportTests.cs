using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Pages.Clients;
using Akka.Zab.Protocol;

namespace Akka.Zab.Admin.Tests;

[Trait("Tier", "System")]
public sealed class ClientReportTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_server_names_a_busy_client_and_its_expiry(bool usesAkka)
    {
        await using var server = await AdminServer.StartAsync("akka.zab.sessions { local = on, local-upgrade = on }");
        await using var zab = await (usesAkka
            ? ZabClient.ConnectAsync(server.Pages.System, servers: [])
            : ZabClient.ConnectAsync(server.Clients));
        await zab.AddAuthAsync("digest", "alice:pw"u8.ToArray());
        var (clients, session) = (new LocalClients(server.Pages), zab.SessionId);
        using var timeout = new CancellationTokenSource(Hang.Limit);

        // Only a few of the port's reads reach the session's actor, so this count needs the direct ones.
        for (var i = 0; i < 100; i++) await zab.ExistsAsync("/zookeeper");
        Assert.InRange(Assert.Single((await clients.CountRequestsAsync())!).Value, 100, 110);

        ServerClients? report = null;
        while (report is not { Clients: [{ Rate: > 0 }] })
        {
            var pending = clients.AnswerAsync(new GetClients(1));
            while (!pending.IsCompleted) await zab.ExistsAsync("/");
            report = await pending;
            timeout.Token.ThrowIfCancellationRequested();
        }
        var client = report.Clients[0];
        Assert.Equal((session, "digest:alice", 600_000), (client.Session, client.Logins, client.LocalTimeoutMs));
        Assert.Matches(usesAkka ? "^akka://zab$" : @"^127\.0\.0\.1:\d+$", client.Remote);

        await zab.CreateAsync("/lock", [], CreateMode.Ephemeral);
        var actors = await server.Pages.Member.Actors;
        actors.Peer.Tell(new SubmitWrites(session, [new NumberedWrite(0, new CloseSession())]), ActorRefs.NoSender);
        while (clients.Expiries is []) await clients.AnswerAsync(new GetClients(1)).WaitAsync(timeout.Token);
        var line = Assert.Single(clients.Expiries).ToLogLine();
        Assert.Contains($"has expired after its timeout of 600 s. Client: {client.Remote} (digest:alice).", line);
        Assert.EndsWith("still open. The leader did not learn of that contact in time. Ephemeral znodes: /lock.", line);
    }
}
