using Akka.Zab.Client;
using Akka.Zab.Sample;

namespace Akka.Zab.Nemesis.SeedNodes;

/// <summary>Three servers and three nodes of the sample.</summary>
internal sealed class SampleSite(SiteSetup setup, string settings)
    : ApplicationSite(setup.Network, setup.Folder, setup.Servers, setup.Nodes, settings)
{
    private int _conflictsOnResuming;

    public bool HasRunTwice => Started.Sum(started => Conflicts(started.Process)) > _conflictsOnResuming;

    public override void Pause(int host)
    {
        base.Pause(host);
        // A paused actor does not run, but its lock on the ledger would make its successor look like a second one.
        foreach (var file in new DirectoryInfo($"/proc/{this[host].Id}/fd").GetFileSystemInfos())
            if (Path.GetExtension(file.LinkTarget) == ".ledger") File.Delete(file.LinkTarget!);
    }

    /// <summary>Runs a call as the superuser; returns false if the ensemble does not answer.</summary>
    public async Task<bool> TryAsync(Func<ZabClient, Task<bool>> call)
    {
        try
        {
            var options = new ZabClientOptions { Tls = Setup!.TlsOf(InitSetup.Admin) };
            await using var zab = await ZabClient.ConnectAsync(AddressesOf(Servers, InitSetup.ClientPort), options);
            return await call(zab);
        }
        catch (ZabException)
        {
            return false;
        }
    }

    protected override ZabProcess StartNode(int host, int number) => StartOn(host, Command.For(
        typeof(Order).Assembly, "node", $"{4100 + number}", AddressesOf(Servers, InitSetup.ClientPort), Setup!.Folder,
        $"{ServerNetwork.AddressOf(host)}", Settings));

    protected override async Task ResumeAsync()
    {
        // No lease can stop a node that was paused while it started an actor from completing that start.
        _conflictsOnResuming -= Paused.Sum(host => Conflicts(this[host]));
        await base.ResumeAsync();
        if (Paused.Overlaps(Nodes)) await Task.Delay(TimeSpan.FromSeconds(2));
        _conflictsOnResuming += Paused.Sum(host => Conflicts(this[host]));
    }

    private static int Conflicts(ZabProcess process) => process.Output.AsSpan().Count("runs twice");
}
