using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Client;
using Akka.Zab.Hosting;
using Akka.Zab.Protocol;
using Akka.Zab.Remoting;

namespace Akka.Zab.Tests.Hosting;

public sealed class MemberSystemTests : IDisposable
{
    // The only member has a public name, and contacts nobody.
    private const string OnNetwork = """
        akka.actor.provider = remote
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0, public-hostname = zab1.invalid, public-port = 1 }
        akka.zab { members = [{ id = 1, address = "zab1.invalid:1" }], reconfig = on, secret = "0123456789abcdef" }
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("zab-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Other_servers_without_remoting_are_refused() => await Refused(
        "akka.actor.provider = local",
        "akka.zab.members names other servers, but this actor system has no remoting: akka.actor.provider must be remote or cluster.");

    [Fact]
    public async Task An_actor_system_that_is_not_where_the_members_list_says_is_refused() => await Refused(
        """
        akka.actor.provider = remote
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
        """,
        "akka.zab.members says that server 1 is at akka.tcp://zab@127.0.0.1:1, but this actor system is");

    [Fact]
    public async Task A_member_with_a_peer_on_the_network_and_no_secret_is_refused() => await Refused(
        """
        akka.actor.provider = remote
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0, public-port = 1 }
        akka.zab.members = [{ id = 1, address = "127.0.0.1:1" }, { id = 2, address = "zab2.invalid:2" }]
        """,
        "akka.zab.secret is empty, and zab2.invalid is not a loopback address");

    [Theory, InlineData("auto"), InlineData("on")]
    public async Task A_member_that_needs_a_secret_is_refused_without_the_adapter(string requireSecret) =>
        await Refused($"{OnNetwork}\nakka.zab.require-secret = {requireSecret}", "This member lacks the transport");

    [Theory, InlineData(MemberAdapter.Settings), InlineData("akka.zab.require-secret = off")]
    public void A_member_on_the_network_is_accepted_with_the_adapter_or_behind_a_firewall(string settings)
    {
        using var system = ActorSystem.Create("zab", $"akka.loglevel = OFF\n{OnNetwork}\n{settings}");

        Assert.Null(Record.Exception(
            () => MemberSystem.Check((ExtendedActorSystem)system, ZabSettings.Read(system.Settings.Config))));
    }

    [Fact]
    public async Task A_port_that_would_admit_the_certificates_of_any_CA_is_refused() => await Refused(
        "akka.zab { members = [], client-port.tls.enabled = on }", "akka.zab.client-port.tls.authorities is empty");

    [Theory, InlineData("akka.actor.serialize-messages"), InlineData("akka.actor.serialize-creators")]
    public async Task A_setting_that_serializes_local_objects_is_refused(string key) =>
        await Refused($"{key} = on, akka.zab.members = []", $"A member cannot run with {key} = on");

    [Fact]
    public async Task A_wait_for_a_member_ends_when_it_stops()
    {
        using var ensemble = new LocalEnsemble();
        ensemble.Start(1);
        var member = Zab.Get(ensemble.Servers[1]);
        var earlier = member.WhenServingAsync();

        await ensemble.StopAsync(1);

        foreach (var wait in (Task[])[earlier, member.WhenServingAsync()])
            await Assert.ThrowsAsync<InvalidOperationException>(() => wait.WaitAsync(Hang.Limit));
        Assert.True(member.NotServing.IsCompleted);
    }

    [Fact]
    public void Messages_that_arrive_before_the_member_starts_can_be_deserialized()
    {
        using var system = ActorSystem.Create("zab", $$"""
            akka { loglevel = WARNING, actor.provider = remote }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            {{MemberAdapter.Settings}}
            """);
        var message = new GetClients(2, null, 0);
        var sender = new ServerMessageSerializer((ExtendedActorSystem)system);

        var received = system.Serialization.Deserialize(sender.ToBinary(message), 2182, sender.Manifest(message));

        Assert.Equal(message, received);
        Assert.Equal(2181, system.Serialization.FindSerializerForType(typeof(IZabMessage)).Identifier);
    }

    [Fact]
    public async Task A_listener_gets_the_counters_of_the_alerts_before_their_first_event()
    {
        using var system = ActorSystem.Create("zab", FixtureSettings.MemberIn(_folder));
        var member = Zab.Get(system);
        await member.WhenServingAsync();
        var seen = new ConcurrentDictionary<string, long>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter == member.Metrics.Meter) listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>((instrument, value, _, _) => seen[instrument.Name] = value);
        listener.Start();

        listener.RecordObservableInstruments();

        string[] counters =
        [
            "digest_mismatches_count", "fsync_threshold_exceed_count", "zab.tree.refused_writes",
            "zab.history.failures",
        ];
        Assert.Empty(counters.Except(seen.Keys));
        Assert.Equal(0, seen["digest_mismatches_count"]);
    }

    private async Task Refused(string configuration, string sentence)
    {
        var system = ActorSystem.Create("zab", ConfigurationFactory.ParseString(configuration).WithFallback(
            $$"""
              akka.loglevel = WARNING
              akka.zab {
                data-dir = "{{_folder.Escaped()}}"
                members = [{ id = 1, address = "akka.tcp://zab@127.0.0.1:1" }, { id = 2, address = "akka.tcp://zab@127.0.0.1:2" }]
              }
              """));
        var refusal = Assert.Throws<ConfigurationException>(() => Zab.Get(system));
        Assert.StartsWith(sentence, refusal.Message);
        await system.Terminate();
    }
}
