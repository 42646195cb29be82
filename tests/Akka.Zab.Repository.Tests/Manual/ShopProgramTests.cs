using System.Collections.Concurrent;
using System.Diagnostics;
using Akka.Zab.Repo.Tests.Packages;

namespace Akka.Zab.Repo.Tests.Manual;

/// <summary>The manual's shop runs against <c>zab dev</c>, through the faults that its page suggests.</summary>
[Collection("builds")]
[Trait("Tier", "System")]
public sealed class ShopProgramTests : IDisposable
{
    private const string Both = "/machines has a (idle), b (idle).";
    private const string BothAddresses = "/endpoints/prices has a (http://a:8080), b (http://b:8080).";

    private readonly TestFolder _folder = new("shop");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task All_six_uses_continue_through_a_killed_leader_and_an_expiry()
    {
        await using var ensemble = await ServerProcesses.StartAsync();
        var program = await BuildAsync(ensemble.Hosts);
        using var a = new Machine(program, "a");
        await a.PrintsAsync("I send the bills", "The leader is a.", "I am worker-1.", "/machines has a (idle).");
        using var b = new Machine(program, "b");
        await b.PrintsAsync("The leader is a.", "I am worker-2.", Both, BothAddresses);
        await a.PrintsAsync(Both, BothAddresses);

        var leader = await ensemble.LeaderAsync();
        ensemble.Kill(leader);
        await ensemble.ServeAgainAsync(leader);
        a.Forget();
        b.Forget();
        await Task.WhenAll(a.PrintsAsync("I read the", "I write the"), b.PrintsAsync("I read the", "I write the"));

        a.Signal("STOP");
        await b.PrintsAsync(
            "I send the bills", "The leader is b.", "/machines has b (idle).", "prices has b (http://b:8080).");
        a.Forget();
        b.Forget();
        a.Signal("CONT");

        await a.PrintsAsync("I stop sending bills.", "The leader is b.", "I am worker-1.", Both, BothAddresses);
        await b.PrintsAsync(Both, BothAddresses);
        a.Forget();
        await a.PrintsAsync("I read the", "I write the");
    }

    /// <summary>Builds the program with this build's client. <see cref="PackagesTests"/> uses the package.</summary>
    private async Task<string> BuildAsync(string servers)
    {
        File.WriteAllText(Path.Combine(_folder, "Directory.Build.props"), $"""
            <Project>
              <ItemGroup>
                <!-- This build takes the client's Microsoft.Extensions assemblies from there. -->
                <FrameworkReference Include="Microsoft.AspNetCore.App" />
                <Reference Include="{typeof(Actor.ActorSystem).Assembly.Location}" />
                <Reference Include="{typeof(Client.ZabClient).Assembly.Location}" />
              </ItemGroup>
            </Project>
            """);
        File.WriteAllText(
            Path.Combine(_folder, "shop.cs"),
            SampleTests.Shop.Replace("#:package Akka.Zab.Client@*", "").Replace(PackagesTests.DevServers, servers));
        await DotNet.RunAsync(_folder, new Dictionary<string, string>(), "build", "shop.cs", "-o", "bin");
        return Path.Combine(_folder, "bin", "shop.dll");
    }

    private sealed class Machine : IDisposable
    {
        private readonly ConcurrentQueue<string?> _lines = new();
        private readonly Process _process;

        public Machine(string program, string name)
        {
            _process = new Command(Command.DotNetHost, program, name).Start();
            _process.OutputDataReceived += (_, line) => _lines.Enqueue(line.Data);
            _process.ErrorDataReceived += (_, line) => _lines.Enqueue(line.Data);
            _process.BeginOutputReadLine();
            _process.BeginErrorReadLine();
        }

        public void Signal(string signal) => Assert.True(Command.Signal(_process.Id, signal));

        public void Forget() => _lines.Clear();

        /// <summary>Waits until each text has been printed, in any order, since <see cref="Forget"/>.</summary>
        public async Task PrintsAsync(params string[] texts)
        {
            await Poll.HoldsAsync(() => Task.FromResult(IsPrinted() || _process.HasExited), Hang.Limit);
            Assert.True(IsPrinted(), $"Expected {string.Join(" | ", texts)} in:\n{Output()}");

            bool IsPrinted() => texts.All(Output().Contains);
            string Output() => string.Join('\n', _lines);
        }

        public void Dispose()
        {
            _process.Kill();
            _process.Dispose();
        }
    }
}
