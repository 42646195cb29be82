using System.Globalization;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using static Akka.Zab.Recipes.Tests.Locking.LockRecipes;

namespace Akka.Zab.Recipes.Tests.Locking;

/// <summary>Which recipes exclude each other on one path, checked against the real Curator and kazoo.</summary>
[Trait("Tier", "System")]
public class InteropTests(Ensembles ensembles, OtherClients others)
    : TestsOfEnsembles(ensembles), IClassFixture<OtherClients>
{
    [InstalledTheory(OtherClients.Javac, OtherClients.CuratorJar)]
    [InlineData("mutex", "mutex"), InlineData("multi", "mutex"), InlineData("write", "mutex"), InlineData("read", "mutex")]
    [InlineData("mutex", "write"), InlineData("mutex", "read"), InlineData("write", "write"), InlineData("write", "read")]
    [InlineData("read", "write"), InlineData("upgradeable", "write"), InlineData("election", "latch"), InlineData("election", "selector")]
    public Task Curator_and_this_client_take_turns(string ours, string theirs) => TakeTurnsAsync(ours, "curator", theirs);

    [InstalledTheory(OtherClients.Kazoo)]
    [InlineData("mutex", "lock"), InlineData("election", "lock"), InlineData("write", "write"), InlineData("read", "write")]
    public Task Kazoo_and_this_client_take_turns(string ours, string theirs) => TakeTurnsAsync(ours, "kazoo", theirs);

    [InstalledTheory(OtherClients.Javac, OtherClients.CuratorJar)]
    [InlineData("read", "read", true, true)]
    [InlineData("upgradeable", "read", false, true)]
    [InlineData("semaphore", "semaphore", false, false)]
    [InlineData("mutex", "latch", true, false)]
    public Task Curator_and_this_client_overlap_as_documented(string ours, string theirs, bool theyEnter, bool weEnter) =>
        OverlapAsync(ours, "curator", theirs, theyEnter, weEnter);

    [InstalledTheory(OtherClients.Kazoo)]
    [InlineData("write", "read", false, false)]
    [InlineData("read", "read", true, true)]
    [InlineData("semaphore", "semaphore", true, true)]
    [InlineData("mutex", "plain", true, false)]
    public Task Kazoo_and_this_client_overlap_as_documented(string ours, string theirs, bool theyEnter, bool weEnter) =>
        OverlapAsync(ours, "kazoo", theirs, theyEnter, weEnter);

    [InstalledTheory(OtherClients.Javac, OtherClients.CuratorJar)]
    [InlineData("curator")]
    public async Task A_permit_goes_from_this_client_to_a_waiting_one_and_back(string client)
    {
        var zab = await Client(Via.Inheriting);
        var first = await AcquireAsync(zab, "semaphore", "/l", Patient);
        await AskAsync(client, $"start semaphore {Root}/l");
        await Children(zab, "/l/leases", 2);
        var next = AcquireAsync(zab, "semaphore", "/l", Patient);

        await first.DisposeAsync();
        Assert.True(await AskAsync(client, "await"));
        await Children(zab, "/l/locks", 1);
        Assert.False(next.IsCompleted);

        await AskAsync(client, "release");
        await (await next).DisposeAsync();
        foreach (var parent in new[] { "given", "waiting", "leases", "locks" }) await Children(zab, $"/l/{parent}", 0);
    }

    [InstalledTheory(OtherClients.Javac, OtherClients.CuratorJar)]
    [InlineData("curator")]
    public async Task An_upgrade_waits_for_an_earlier_reader_and_not_for_a_later_one(string client)
    {
        var zab = await Client(Via.Inheriting);
        var path = Root + "/l";
        await AskAsync(client, $"start read {path}");
        await AskAsync(client, "await");
        await using var reading = await new ZabSharedLock(zab, "/l").AcquireUpgradeableAsync(Patient);
        var upgrading = reading.UpgradeAsync(Patient);
        await Children(zab, "/l", 3);
        Assert.False(upgrading.IsCompleted);
        await AskAsync(client, "release");
        await (await upgrading).DisposeAsync();

        await AskAsync(client, $"start read {path}");
        await Children(zab, "/l", 2);
        await reading.UpgradeAsync(Patient);
        await reading.DisposeAsync();
        Assert.True(await AskAsync(client, "await"));
        await AskAsync(client, "release");
    }

    /// <summary>Every release takes the text before the first dash as the kind, and that after the last as the sequence number.</summary>
    [Theory]
    [InlineData("mutex", "exclusive", "exclusive"), InlineData("election", "exclusive", "exclusive")]
    [InlineData("write", "exclusive", "shared"), InlineData("read", "shared", "exclusive"), InlineData("read", "shared", "upgrading")]
    [InlineData("upgradeable", "upgradeable", "upgradeable"), InlineData("semaphore", "shared", "shared")]
    public async Task Released_clients_and_this_one_see_each_others_nodes(string ours, string kind, string theirs)
    {
        var zab = await Client(Via.Inheriting);
        var parent = NodesOf(ours, "/l");
        await zab.CreatePathAsync(parent);
        var released = await zab.CreateAsync($"{parent}/{theirs}-{Guid.NewGuid():N}-", [], CreateMode.EphemeralSequential);
        var waiting = AcquireAsync(zab, ours, "/l", Patient);
        await Children(zab, parent, 2);
        await zab.SyncAsync(Patient);
        Assert.False(waiting.IsCompleted);

        await zab.DeleteAsync(released.Path);

        var words = ((Hold)await waiting).Path[(parent.Length + 1)..].Split('-');
        Assert.Equal((kind, 1), (words[0], int.Parse(words[^1], CultureInfo.InvariantCulture)));
    }

    private async Task TakeTurnsAsync(string ours, string client, string theirs)
    {
        var zab = await Client(Via.Inheriting);
        var first = await AcquireAsync(zab, ours, "/l", Patient);
        Assert.False(await AskAsync(client, $"try {theirs} {Root}/l"));
        await Children(zab, "/l", 1);
        await AskAsync(client, $"start {theirs} {Root}/l");
        await Children(zab, "/l", 2);
        // A multi-lock would wait at its first path instead.
        var next = AcquireAsync(zab, ours == "multi" ? "mutex" : ours, "/l", Patient);
        await Children(zab, "/l", 3);

        await first.DisposeAsync();
        Assert.True(await AskAsync(client, "await"));
        await zab.SyncAsync(Patient);
        Assert.False(next.IsCompleted);

        await AskAsync(client, "release");
        await using var last = await next;
        Assert.False(await AskAsync(client, $"try {theirs} {Root}/l"));
    }

    private async Task OverlapAsync(string ours, string client, string theirs, bool theyEnter, bool weEnter)
    {
        var zab = await Client(Via.Inheriting);
        await using (await AcquireAsync(zab, ours, "/l", Patient))
        {
            if (theyEnter) await AskAsync(client, $"start {theirs} {Root}/l");
            else Assert.False(await AskAsync(client, $"try {theirs} {Root}/l"));
            if (theyEnter) Assert.True(await AskAsync(client, "await"));
        }
        if (!theyEnter) await AskAsync(client, $"start {theirs} {Root}/l");
        Assert.True(await AskAsync(client, "await"));
        Assert.Equal(weEnter, await TryAsync(zab, ours, "/l", TimeSpan.Zero, Patient) is not null);
        await AskAsync(client, "release");
    }

    private Task<bool> AskAsync(string client, string command) =>
        others.AskAsync(client, Ensembles.Address(Via.Inheriting), command, Patient);
}
