namespace Akka.Zab.Examples;

/// <summary>
/// An ephemeral znode that is created again in each new session, like Curator's <c>PersistentNode</c>.
/// </summary>
public class Presence(Ensembles ensembles) : Example(ensembles)
{
    [Theory, MemberData(nameof(Everywhere))]
    public async Task Survive_the_end_of_a_session(Via via)
    {
        // In an application: new ZabSessions(c => ZabClient.ConnectAsync("host1:2181,host2:2181", null, c)).
        await using var sessions = Sessions(via);

        await using var presence = new ZabPresence(sessions, "/workers/worker-1", Bytes("idle"));
        await presence.WhenThereAsync(ct); // waits until the znode exists
        await presence.SetDataAsync(Bytes("busy"), ct); // also used when the znode is created again

        await (await sessions.GetAsync(ct)).DisposeAsync(); // simulates an expired session

        await using var observer = await ConnectAsync(via);
        await foreach (var znode in observer.WatchDataAsync("/workers/worker-1", ct))
        {
            if (!znode.Exists) continue;
            Assert.Equal("busy", Text(znode.Data));
            return;
        }
    }
}
