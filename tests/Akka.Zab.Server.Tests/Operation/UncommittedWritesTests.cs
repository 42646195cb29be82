using Akka.Zab.Client;
using Microsoft.Data.Sqlite;

namespace Akka.Zab.Server.Tests.Operation;

/// <summary><c>zab status --can-write</c> at a leader whose four-letter words allow no diagnosis.</summary>
[Trait("Tier", "System")]
public sealed class UncommittedWritesTests
{
    [Theory, InlineData("srvr, mntr"), InlineData("srvr")]
    public async Task Proposals_that_stay_uncommitted_are_no_all_clear(string words)
    {
        using var ensemble = new LocalEnsemble($"four-letter-words = [{words}]") { HasClientPorts = true };
        await ensemble.StartAllAsync();
        var leader = await ensemble.LeaderAsync();
        var address = $"{ensemble.ClientPort(leader)}";
        await using var zab = await ZabClient.ConnectAsync(address);
        Assert.Equal(0, (await AskAsync()).ExitCode);

        var journals = ensemble.Servers.Keys.Where(id => id != leader).Select(id => Lock(ensemble.DataOf(id))).ToList();
        // A journal needs its database only for the next file of its tail.
        var writing = Task.Run(async () =>
        {
            for (var i = 0; i < 6; i++) await zab.CreateAsync($"/pending-{i}", new byte[1_000_000]);
        });
        var refusal = await Poll.ForAsync(AskAsync, static answer => answer.ExitCode == 1, TimeSpan.FromSeconds(15));
        journals.ForEach(static journal => journal.Dispose());

        Assert.Contains("do not commit", refusal.Output);
        await writing;
        Assert.Equal(0, (await AskAsync()).ExitCode);

        Task<(int ExitCode, string Output, string Errors)> AskAsync() =>
            InProcessCommand.RunAsync("status", "--can-write", "--servers", address);
    }

    private static SqliteConnection Lock(string folder)
    {
        var journal = new SqliteConnection($"Data Source={Path.Combine(folder, "journal.db")};Pooling=false");
        journal.Open();
        journal.BeginTransaction(deferred: false);
        return journal;
    }
}
