using System.Net;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Server.Tests.Examples;

namespace Akka.Zab.Server.Tests.Replacement;

/// <summary>The manual's upgrade procedure, from the real program of the last release.</summary>
[Trait("Tier", "System")]
public sealed class RollingUpgradeTests : IDisposable
{
    const string Example = "three-servers.conf";

    readonly string _folder = Directory.CreateTempSubdirectory("zab-release-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [ToolFact(ReleasedProgram.Git)]
    public async Task An_upgrade_from_0_3_keeps_writes_sessions_locks_and_the_history()
    {
        int[] ids = [1, 2, 3];
        var released = await ReleasedProgram.BuildAsync("f43046f", _folder);
        await using var servers = new ExampleServers
        {
            Examples = Path.Combine(_folder, "hocon"),
            Environment = { ["ZAB_SECRET"] = "a secret of the ensemble" },
        };
        foreach (var id in ids) servers.StartBuild(Example, id, released);
        foreach (var id in ids) Assert.Contains("0.0.0-released", await ReportAsync(id));
        var options = new ZabClientOptions { SessionTimeout = TimeSpan.FromSeconds(40) };
        await using var holder = await servers.ConnectAsync(options);
        await using var hold = await new ZabMutex(holder, "/lock").AcquireAsync();
        var created = HistoryPoint.FromZxid((await holder.CreateAsync("/value", [1])).Stat.CreatedZxid);
        await holder.SetDataAsync("/value", [2]);
        await using var writer = new SteadyWriter(await servers.ConnectAsync(options), "w");

        // A follower, the leader, and then the last one: every quorum in between is mixed or new.
        var reports = await Task.WhenAll(ids.Select(ReportAsync));
        var leader = ids.Single(id => reports[id - 1].Contains("Mode: leader", StringComparison.Ordinal));
        var last = ((leader + 1) % 3) + 1;
        foreach (var id in (int[])[(leader % 3) + 1, leader, last])
        {
            if (id == last) await servers.ReplaceAsync(Example, id, released, LogRefusalAsync);
            await Task.WhenAll(ids.Select(ReportAsync));
            foreach (var other in ids) await RequirePlainWritesAsync(other);
            await servers.ReplaceAsync(Example, id, ZabProcess.Program, writer.SomeMoreAsync);
            Assert.Contains(ProgramVersion.Own, await ReportAsync(id));
            await writer.SomeMoreAsync();
        }

        await writer.StopAsync();
        Assert.True(hold.IsHeld);
        foreach (var id in ids)
        {
            await using var client = await servers.ConnectAsync(options, servers.ClientAddress(id));
            await client.SyncAsync();
            Assert.Empty(writer.Acknowledged.Except((await client.GetChildrenAsync("/")).Names));
            Assert.Equal(holder.SessionId, (await client.ExistsAsync(hold.Path))?.EphemeralOwner);
            Assert.Equal([1], (await client.GetDataAtAsync("/value", created)).Data!);
            await client.Transaction().CheckAbsent("/tree").RaiseSequence("/value", id).CommitAsync();
        }

        // Refusals are logged while the last server of 0.3 is down, and it has to apply them when it returns.
        async Task LogRefusalAsync()
        {
            using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(60));
            await using var client = await servers.ConnectAsync(options, servers.ClientAddress(leader));
            while (await client.CallAsync(new DeleteTree("/missing"), timeout.Token)
                is not ErrorReply { Error: ZabError.NoNode })
            {
                await writer.SomeMoreAsync();
            }
        }

        // Until the last server is replaced, each one refuses the new operations, and the tools do without them.
        async Task RequirePlainWritesAsync(int id)
        {
            await using var client = await servers.ConnectAsync(options, servers.ClientAddress(id));
            var refused = await Assert.ThrowsAsync<UnimplementedException>(
                () => client.Transaction().Create("/tree", []).CheckAbsent("/other").CommitAsync());
            Assert.Contains("0.4", refused.Message);
            await client.Transaction().Create("/tree", []).Create("/tree/a", [7], out var leaf).CommitAsync();
            await client.DeleteTreeAsync("/tree");
            var plan = await client.PlanUndoAsync("/tree", HistoryPoint.FromZxid(leaf.Value.Stat.CreatedZxid));
            await client.ApplyUndoAsync(plan);
            Assert.Equal(UndoReason.CounterBehind, Assert.Single(plan.Warnings).Reason);
            Assert.Equal([7], (await client.GetDataAsync("/tree/a")).Data!);
            await client.DeleteTreeAsync("/tree");
        }

        async Task<string> ReportAsync(int id)
        {
            var endpoint = IPEndPoint.Parse(servers.ClientAddress(id));
            await FourLetterClient.WaitUntilServingAsync(endpoint.Port);
            return await FourLetterClient.AskAsync(endpoint, "srvr");
        }
    }
}
